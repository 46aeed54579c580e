package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.jsoup.Jsoup;
import org.jsoup.nodes.*;
import org.library.*;

/** Changes each link of a jsoup document. */
public class Page {
    @OwnsState // An element has a synchronized block.
    private final Element document; // The build rejects a Document, for the Reader in its parser.

    Page(String html) { document = Jsoup.parse(html); }

    @Checkpointed
    void tagLinks(String campaign) {
        for (Element each : document.select("a")) each.attr("data-campaign", campaign);
    }

    public static IntConsumer workload(int size) {
        Page page = new Page("<p><a href='offer'>Offer</a></p>".repeat(size));
        return step -> page.tagLinks("c" + step);
    }
}
