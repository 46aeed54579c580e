package com.acme;

import java.util.*;
import org.apache.commons.collections4.IterableMap;
import org.apache.commons.collections4.bidimap.TreeBidiMap;
import org.apache.commons.collections4.map.*;

class Commons {
    static java.util.List<org.apache.commons.collections4.IterableMap<Integer, String>> create() {
        return List.of(new LRUMap<>(20), new HashedMap<>(), new TreeBidiMap<>(), new Flat3Map<>(), new ListOrderedMap<>());
    }

    static void edit(List<IterableMap<Integer, String>> maps, Random random) {
        maps.forEach(each -> MapEdits.edit(each, random));
    }

    static String show(List<IterableMap<Integer, String>> maps) {
        return maps + " " + maps.stream().map(Map::size).toList();
    }
}
