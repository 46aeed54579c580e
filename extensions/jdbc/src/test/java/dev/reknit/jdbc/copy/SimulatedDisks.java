package dev.reknit.jdbc.copy;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderLocator;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Lets the command line write to simulated disks, at locations such as {@code disk://1}. */
public final class SimulatedDisks implements FolderLocator {
    private static final Map<String, SimulatedDisk> DISKS = new ConcurrentHashMap<>();

    /** Returns the location of a disk, which replaces the previous one. */
    static String mount(SimulatedDisk disk) {
        DISKS.put("disk://one", disk);
        return "disk://one";
    }

    @Override
    public boolean knows(String place) {
        return DISKS.containsKey(place);
    }

    @Override
    public List<Held> held(String place) {
        return List.of();
    }

    @Override
    public Map<Member, String> objects(String place) {
        return Map.of();
    }

    @Override
    public Folder openForReading(String place) {
        return open(place);
    }

    @Override
    public Folder open(String place) {
        return DISKS.get(place).open();
    }
}
