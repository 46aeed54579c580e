package org.library;

import java.util.*;

public class Bean {
    private int count;
    private long cents;

    public static List<Bean> list(int size) {
        List<Bean> beans = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            Bean bean = new Bean();
            bean.count = i % 7;
            bean.cents = i;
            beans.add(bean);
        }
        return beans;
    }

    public int getCount() { return count; }

    public long getCents() { return cents; }
}
