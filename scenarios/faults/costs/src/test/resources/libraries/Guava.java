package com.acme;

import com.google.common.collect.*;
import java.util.*;

class Guava {
    record All(BiMap<Integer, String> both, Multimap<Integer, Integer> lists, Multiset<Integer> counts, Table<Integer, Integer, String> table) {}

    static Guava.All create() {
        return new All(HashBiMap.create(), LinkedHashMultimap.create(), TreeMultiset.create(), HashBasedTable.create());
    }

    static void edit(All all, Random random) {
        MapEdits.edit(all.both, random);
        int key = random.nextInt(12);
        int other = random.nextInt(12);
        if (random.nextInt(3) == 0) {
            all.lists.removeAll(key);
            all.counts.remove(key, other);
            all.table.row(key).clear();
        } else {
            all.lists.get(key).add(other);
            all.counts.add(other, key);
            all.table.put(key, other, "v" + random.nextInt(9));
        }
    }

    static String show(All all) {
        return all.both + " " + all.both.size() + all.both.inverse() + all.lists.entries() + all.lists.size()
                + all.counts + all.counts.size() + all.table;
    }
}
