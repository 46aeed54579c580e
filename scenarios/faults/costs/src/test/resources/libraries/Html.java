package com.acme;

import java.util.*;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Element;

class Html {
    static org.jsoup.nodes.Element create() {
        return Jsoup.parse("<p><a href='offer'>Offer</a></p>".repeat(5)).body();
    }

    static void edit(Element body, Random random) {
        List<Element> all = body.getAllElements();
        Element element = all.get(random.nextInt(all.size()));
        switch (all.size() > 40 ? 0 : random.nextInt(8)) {
            case 0 -> element.empty();
            case 1 -> element.attr("data-" + random.nextInt(5), "v" + random.nextInt(9));
            case 2 -> element.removeAttr("data-" + random.nextInt(5)).toggleClass("marked");
            case 3 -> element.prependText("t" + random.nextInt(9));
            case 4 -> element.append("<b>bold <i>and</i></b>");
            case 5 -> body.insertChildren(0, element == body ? List.of() : List.of(element));
            default -> element.appendElement("div").id("e" + random.nextInt(99));
        }
    }

    static String show(Element body) {
        return body.outerHtml() + body.getAllElements().stream().map(each -> each.siblingIndex() + ":" + each.childrenSize()).toList();
    }
}
