package dev.reknit.runtime.shipping;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.OnFailure;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreDecorator;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Has stores shipped as {@code reknit.store.<name>.ship.…} says.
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
        }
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
                    "with onFailure = memory, objects would go on after a take-over; leave one of them out");
        }
        ShippingSettings shipping = ShippingSettings.of(settings, own.textOfPart("backup.to"));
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
                    "a store of several processes is not shipped; replicate its database, or have a member of its cluster at the other place");
        }
    }

    static Site site(StoreSettings settings) {
        return withAddress(settings, Site::at);
    }

    private static <T> T withAddress(StoreSettings settings, BiFunction<String, @Nullable ClassLoader, T> use) {
        try {
            return use.apply(settings.text(ShippingSettings.TO, ""), settings.loader());
        } catch (IllegalArgumentException e) {
            // Without the value: one that is refused may have a password.
            throw new IllegalArgumentException("reknit.store." + settings.name() + ".ship.to: " + e.getMessage(), e);
        }
    }

    /** Null if the store is not to be shipped. */
    static @Nullable StoreSettings settings(StoreSettings own) {
        StoreSettings settings = own.part("ship", ShippingSettings.WORDS);
        if (!settings.text(ShippingSettings.TO, "").isEmpty()) {
            return settings;
        }
        for (String each : ShippingSettings.WORDS) {
            if (!settings.text(each, "").isEmpty()) {
                String prefix = "reknit.store." + own.name() + ".ship.";
                throw new IllegalArgumentException(
                        prefix + each + " is set, but nothing is shipped; say where to: " + prefix + "to");
            }
        }
        return null;
    }
}
