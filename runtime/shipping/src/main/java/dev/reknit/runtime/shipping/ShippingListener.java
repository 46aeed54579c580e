package dev.reknit.runtime.shipping;

import java.io.IOException;

/** Observes the work for one site. Called by several threads. */
@FunctionalInterface
interface ShippingListener {
    /** Called when the site has responded. May throw to abort the work. */
    void progress() throws IOException;

    /** Called when a local file is damaged or missing, so that the site keeps its intact copy. */
    default void localDamage(String reason) {}

    /** Called when an object at the site is damaged or missing, and will be sent again. */
    default void siteDamage(String reason) {}

    /** Called when a restored store continues at a site that has later records. */
    default void abandoned(String reason) {}
}
