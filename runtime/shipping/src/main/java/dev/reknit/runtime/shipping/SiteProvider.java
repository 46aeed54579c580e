package dev.reknit.runtime.shipping;

import java.util.List;

/**
 * Opens sites of one kind. Found by {@link java.util.ServiceLoader}; has a public constructor without parameters.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface SiteProvider {
    /** What its addresses begin with, without the colon. */
    String scheme();

    /** The parameters that its addresses may have. */
    List<String> parameters();

    /**
     * The site at an address, which is not asked yet.
     *
     * @throws IllegalArgumentException if the address cannot be used
     */
    Site open(SiteAddress address);
}
