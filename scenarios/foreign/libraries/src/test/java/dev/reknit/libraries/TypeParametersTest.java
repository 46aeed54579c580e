package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Containers whose type parameters differ from those of the JDK's collections. */
@Tag("integration")
class TypeParametersTest {
    private static final String MAIN = "com.acme.Shop";

    private static final String CONTAINERS = """
            package org.shelves;
            public class Containers {
                public static class Swapped<V, K> extends AbstractMap<K, V> {
                    private final Map<K, V> map = new HashMap<>();
                    @Override public V put(K key, V value) { return map.put(key, value); }
                    @Override public Set<Entry<K, V>> entrySet() { return map.entrySet(); }
                }

                public static class Names<T> extends AbstractList<String> implements Comparable<T> {
                    private final List<String> names = new ArrayList<>();
                    @Override public void add(int index, String name) { names.add(index, name); }
                    @Override public String get(int index) { return names.get(index); }
                    @Override public int size() { return names.size(); }
                    @Override public int compareTo(T other) { return 0; }
                }

                public static class Box<T> {
                    public T value;
                }
            }""";

    private static final String SHOP = """
            package com.acme;
            import org.shelves.Containers.*;
            import org.springframework.util.*;
            @Checkpointed
            public class Shop {
                final MultiValueMap<String, Integer> multi = new LinkedMultiValueMap<>();
                final List<MultiValueMap<String, Integer>> nested = new ArrayList<>();
                Swapped<Integer, String> swapped = new Swapped<>();
                final Names<Integer> names = new Names<>();
                final List<Comparable<Integer>> others = new ArrayList<>();
                final Box<Comparable<Integer>> box = new Box<>();

                @Journaled void add(int number) {
                    multi.add("a", Integer.valueOf(number));
                    nested.add(new LinkedMultiValueMap<>());
                    nested.get(0).add("b", Integer.valueOf(number));
                    swapped.put("c", Integer.valueOf(number));
                    names.add("d");
                    others.add(names);
                    box.value = names;
                }

                public static void main(String[] arguments) {
                    Shop shop = new Shop();
                    shop.add(shop.names.size());
                    Integer first = shop.multi.getFirst("a");
                    System.out.println(first + " " + shop.multi + shop.nested.get(0) + shop.swapped + shop.box.value);
                    Runtime.getRuntime().halt(0);
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void containers_areRecovered_andTheirNumbersAreWidened(Way way) throws Exception {
        Project project = new Project(way, folder).module(CONTAINERS).module(SHOP);
        assertThat(project.run(MAIN)).containsExactly("0 {a=[0]}{b=[0]}{c=0}[d]");
        assertThat(project.run(MAIN)).containsExactly("0 {a=[0, 1]}{b=[0, 1]}{c=1}[d, d]");

        Project widened = new Project(way, folder).module(CONTAINERS).module(SHOP.replace("Integer", "Long"));
        assertThat(widened.run(MAIN)).containsExactly("0 {a=[0, 1, 2]}{b=[0, 1, 2]}{c=2}[d, d, d]");
    }
}
