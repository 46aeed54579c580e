package com.acme;

import java.util.*;
import org.eclipse.collections.impl.map.mutable.UnifiedMap;
import org.eclipse.collections.impl.map.mutable.primitive.IntIntHashMap;

class Eclipse {
    record All(UnifiedMap<Integer, String> names, IntIntHashMap counts) {}

    static Eclipse.All create() {
        return new All(new UnifiedMap<>(), new IntIntHashMap());
    }

    static void edit(All all, Random random) {
        MapEdits.edit(all.names, random);
        all.counts.addToValue(random.nextInt(40), 1);
        all.counts.remove(random.nextInt(80));
    }

    static String show(All all) {
        return all.names + " " + all.names.size() + all.counts + all.counts.size();
    }
}
