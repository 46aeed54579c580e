package com.acme;

import java.util.*;

class MapEdits {
    static void edit(Map<Integer, String> map, Random random) {
        int key = random.nextInt(60) * 16;
        String value = key + "=" + random.nextInt(9);
        switch (random.nextInt(200) == 0 ? -1 : random.nextInt(8)) {
            case -1 -> map.clear();
            case 0 -> map.remove(key);
            case 1 -> map.keySet().removeIf(each -> each % 23 == key % 23);
            case 2 -> map.computeIfPresent(key, (any, old) -> value);
            case 3 -> map.putAll(new TreeMap<>(Map.of(key, value, key + 1, value + "+")));
            default -> map.put(key, value);
        }
    }
}
