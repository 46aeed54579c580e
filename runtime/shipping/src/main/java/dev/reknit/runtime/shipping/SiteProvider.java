package dev.reknit.runtime.shipping;

import java.util.List;

/**
 * Opens sites of one kind. Found by {@link java.util.ServiceLoader}; has a public constructor without parameters.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface SiteProvider {
    /** Returns the scheme of its URLs, without the colon. */
    String scheme();

    /** Returns the parameters that its addresses may have. */
    List<String> parameters();

    /**
     * Returns the site at an address, without connecting to it.
     *
     * @throws IllegalArgumentException if the address cannot be used
     */
    Site open(SiteAddress address);
}
