package dev.reknit.runtime.shipping;

import java.io.IOException;

/** Observes the work for one site. Called by several threads. */
@FunctionalInterface
interface ShippingListener {
    /** The site has answered. Throws to abandon the work. */
    void progress() throws IOException;

    /** A local file is damaged or missing, and the site keeps its good copy. */
    default void localDamage(String reason) {}

    /** An object at the site is damaged or missing, and is sent again. */
    default void siteDamage(String reason) {}
}
