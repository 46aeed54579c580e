package dev.reknit.runtime.shipping;

import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.runtime.shipping.Terms.Term;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.internal.History;

/** Words the errors by which a {@link ShippingGrant} stops a store from shipping to a site, each with its remedy. */
final class ShippingRefusals {
    private final String folder;
    private final Site site;

    ShippingRefusals(String folder, Site site) {
        this.folder = folder;
        this.site = site;
    }

    StoreFailedException anotherStore(Term last) {
        return cannotShip("it has another store, last shipped by " + last.holder());
    }

    StoreFailedException anotherStoreOfUnknownHolder() {
        return cannotShip("it has another store");
    }

    StoreFailedException copyOfShippedStore(Term last) {
        return cannotShip("it has another store, last shipped by " + last.holder()
                + ", of which this is a copy. To replace that store, restore again with --replace --site "
                + quoted(site) + " while no primary is running");
    }

    StoreFailedException copyOfRunningStore(Term last) {
        return cannotShip("this is a copy of " + last.holder() + ", which is running and ships there");
    }

    StoreFailedException olderCopy(long siteEnd, long ownEnd) {
        return cannotShip(
                "its journal goes up to position " + siteEnd + ", and this is an older copy, of position " + ownEnd);
    }

    StoreFailedException unreplacedHistory(History atSite) {
        return new StoreFailedException(
                "The store in " + folder + " cannot be shipped to " + site + ": the site has history "
                        + atSite + ", which the restore of this store has not replaced. To abandon that"
                        + " history, restore again with --replace --site " + quoted(site)
                        + ". To continue with it, run: reknit takeover " + quoted(site) + " --to FOLDER",
                null);
    }

    StoreFailedException unseenCalls(long first, long last) {
        return new StoreFailedException(
                "The store in " + folder + " cannot be shipped to " + site + ": the site has calls from position "
                        + first + " to " + last + ", which the restore of this store has not seen. To get"
                        + " them, run: reknit takeover " + quoted(site)
                        + " --to EMPTY_FOLDER. To abandon them, restore"
                        + " again with --replace --site " + quoted(site),
                null);
    }

    /** Returns only the message, because the store's {@link ShippingGrantFile} records it too. */
    String whyTakenOver(Term by) {
        return "The store in " + folder + " rejects writes: " + by.holder()
                + (by.isTakeover() ? " has taken over" : ", of which this is an older copy, has advanced")
                + ", with token " + by.token()
                + (by.isTakeover()
                        ? ""
                        : ". To return to this store, stop the other, back this one up, and restore that backup here"
                                + " with --replace --site " + quoted(site))
                + ". Acknowledged calls that were not shipped stay in this store; list them: reknit stranded "
                + quoted(folder) + " " + quoted(site);
    }

    private StoreFailedException cannotShip(String why) {
        return new StoreFailedException(
                "The store in " + folder + " cannot be shipped to " + site + ": " + why
                        + ". Ship this one to an empty site, or continue with the store that is there: reknit takeover "
                        + quoted(site) + " --to FOLDER",
                null);
    }

    private static String quoted(Object place) {
        return OperatingSystem.shellArgument(place.toString());
    }
}
