package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Drivers;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.quorum.MemberStore;
import dev.reknit.runtime.quorum.MemberStoreProvider;
import java.sql.Driver;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets databases be members of a quorum.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcMemberStoreProvider implements MemberStoreProvider {
    /** For {@link java.util.ServiceLoader}. */
    public JdbcMemberStoreProvider() {}

    @Override
    public boolean knows(String address) {
        return address.startsWith("jdbc:");
    }

    @Override
    public MemberStore open(String address, @Nullable ClassLoader loader) {
        List<Driver> drivers = Services.of(Driver.class, loader);
        Driver driver = Drivers.find(drivers, address, "");
        if (driver == null) {
            throw new IllegalArgumentException(Drivers.missing(drivers, address, ""));
        }
        return new JdbcMemberStore(driver, address);
    }
}
