package com.acme.shipping;

import com.acme.customs.Declaration;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Multimap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Has tracked parts, untracked ones, collections of a library, and objects of another module. */
@SuppressWarnings("JavaUtilDate")
final class Parcel extends Tier2 {
    private Set<Integer> tags = new TreeSet<>();
    private Declaration declaration = new Declaration();
    private Date stamp = new Date(0);
    private Multimap<Integer, Integer> notes = ArrayListMultimap.create();
    private BiMap<Integer, String> codes = HashBiMap.create();
    private @Nullable Label1 label1;

    void scan(String place) {
        scans.add(place + " sorting centre");
    }

    /** Adds a scan and removes it again, so the list is modified but ends up unchanged. */
    void rescan() {
        scans.add("again");
        scans.remove(scans.size() - 1);
    }

    void weigh(int more) {
        weight += more;
    }

    void measure(int more) {
        sizes[more % sizes.length] += more;
    }

    void stamp(long time) {
        stamp.setTime(time);
    }

    void tag(int tag) {
        if (!tags.remove(tag % 5)) {
            tags.add(tag % 5);
        }
    }

    void note(int note) {
        if (note % 4 == 0) {
            notes.removeAll(note % 3);
        } else {
            notes.put(note % 3, note);
        }
        codes.forcePut(note % 4, "code " + note % 5);
    }

    void declare(int value) {
        declaration.declare(value);
    }

    Declaration declaration() {
        return declaration;
    }

    void print(int value) {
        if (label1 == null) {
            label1 = new Label1();
        }
        label1.print(value);
    }

    int printed() {
        return label1 == null ? 0 : label1.number();
    }

    /** Replaces the parts that a shallow copy shares with its original, so that this parcel has its own copies. */
    void detach() {
        repack();
        label1 = null;
    }

    /** Replaces its parts with new, equal ones. */
    void repack() {
        declaration = declaration.copy();
        scans = new ArrayList<>(scans);
        tags = new TreeSet<>(tags);
        sizes = sizes.clone();
        stamp = new Date(stamp.getTime());
        notes = ArrayListMultimap.create(notes);
        codes = HashBiMap.create(codes);
    }

    @Override
    public String toString() {
        return weight + " " + scans + " " + tags + " " + Arrays.toString(sizes) + " " + stamp.getTime() + " "
                + new TreeMap<>(notes.asMap()) + " " + new TreeMap<>(codes) + " " + declaration;
    }
}
