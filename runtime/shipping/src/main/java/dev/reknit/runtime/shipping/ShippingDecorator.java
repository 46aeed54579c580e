package dev.reknit.runtime.shipping;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreProvider;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.OnFailure;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreDecorator;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.CopyAudit;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds log shipping to the stores for which {@code reknit.store.<name>.ship.…} is configured.
 *
 * @hidden Internal; not part of the API.
 */
public final class ShippingDecorator implements StoreDecorator {
    /** Called by {@link Stores}. */
    public ShippingDecorator() {}

    @Override
    public void validate(StoreSettings own) {
        StoreSettings settings = settings(own);
        if (settings != null) {
            withAddress(settings, SiteAddress::resolve);
            ShippingSettings _ = ShippingSettings.of(settings, own);
        }
    }

    @Override
    public void prepare(StoreSettings own, Environment environment) {
        StoreSettings settings = settings(own);
        String type = own.text("type", "folder");
        if (settings == null || !settings.flag(ShippingSettings.RESTORE_ON_START, false) || type.equals("standby")) {
            return;
        }
        if (!type.equals("folder")) {
            throw settings.refused(
                    ShippingSettings.RESTORE_ON_START,
                    "only a store in a folder is restored on start; remove this, and use reknit takeover");
        }
        ShippingSettings shipping = ShippingSettings.of(settings, own);
        Path path = FolderStoreProvider.folder(own);
        try (Folder folder = DiskFolder.open(path);
                Standby standby = new Standby(withAddress(settings, SiteRepositories::retrying), own.loader())) {
            if (shipping.guard().exists()) {
                standby.useQuorum(shipping.guard().members());
            }
            standby.takeOverIfAbandoned(folder, each -> verify(each, shipping.keys()), SystemTime.INSTANCE)
                    .ifPresent(done -> environment.publish(StoreCode.STORE_RESTORED_ON_START.at(
                            folder, own.name(), standby, done.position(), done.time())));
        } catch (IOException e) {
            throw StoreException.on("Cannot restore the store in " + path, e);
        }
    }

    @Override
    public void checkNew(StoreSettings own, String location) {
        StoreSettings settings = settings(own);
        if (settings == null) {
            return;
        }
        try (Site site = site(settings)) {
            Terms.Term last = new Terms(site).last();
            if (last != null) {
                throw new ShippingRefusals(location, site).anotherStore(last);
            }
        } catch (IOException unreachable) {
            // The site may not exist yet. A new store takes no call before its first term there, which checks again.
        }
    }

    private static void verify(Folder folder, @Nullable KeyProvider keys) {
        Stream.concat(
                        StoreVerification.of(folder, keys).flaws().stream(),
                        CopyAudit.all().stream().flatMap(each -> each.missingFiles(folder, keys).stream()))
                .filter(each -> each.kind() == Flaw.Kind.DAMAGED)
                .findFirst()
                .ifPresent(each -> {
                    throw new StoreCorruptException(folder.toString(), each);
                });
    }

    @Override
    public Store decorate(Store store, StoreSettings own, Environment environment) {
        StoreSettings settings = settings(own);
        if (settings == null || store.isStandby()) {
            return store;
        }

        if (store.files() == null) {
            throw settings.refused(
                    ShippingSettings.TO, "the store in " + store + " has no files to ship; leave this out");
        }
        if (own.choice("onFailure", OnFailure.FAIL) != OnFailure.FAIL) {
            throw settings.refused(
                    ShippingSettings.TO,
                    "with onFailure = memory, objects would keep running after a takeover; remove one of"
                            + " the settings");
        }
        ShippingSettings shipping = ShippingSettings.of(settings, own);
        Site site = site(settings);
        if (site instanceof FolderSite there
                && store.files() instanceof DiskFolder here
                && there.folder().startsWith(here.path())) {
            throw settings.refused(ShippingSettings.TO, "it is in the folder of the store; name one on another disk");
        }
        return new ShippedStore(
                Shipping.start(own.name(), new PinnedStore(store), site, shipping, environment, own.loader()));
    }

    @Override
    public void passOver(StoreSettings own) {
        StoreSettings settings = settings(own);
        if (settings != null) {
            throw settings.refused(
                    ShippingSettings.TO,
                    "a store of several processes is not shipped; replicate its database, or have a"
                            + " member of its cluster at the standby site");
        }
    }

    static Site site(StoreSettings settings) {
        return withAddress(settings, Site::at);
    }

    private static <T> T withAddress(StoreSettings settings, BiFunction<String, @Nullable ClassLoader, T> use) {
        try {
            return use.apply(settings.text(ShippingSettings.TO, ""), settings.loader());
        } catch (IllegalArgumentException e) {
            // The message omits the value, which may contain a password.
            throw new IllegalArgumentException("reknit.store." + settings.name() + ".ship.to: " + e.getMessage(), e);
        }
    }

    /** Returns the shipping settings, or null if the store is not shipped. An empty {@code to} switches it off. */
    static @Nullable StoreSettings settings(StoreSettings own) {
        StoreSettings settings = own.part("ship", ShippingSettings.WORDS);
        return settings.text(ShippingSettings.TO, "").isEmpty() ? null : settings;
    }
}
