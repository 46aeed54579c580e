package com.acme.shipping;

import com.acme.customs.Declaration;
import dev.reknit.Atomic;
import dev.reknit.programs.Shipping;
import dev.reknit.runtime.durable.Checkpoints;
import java.lang.ref.Reference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Moves parcels between depots, by transactions and by separate calls. */
public final class Carrier implements Shipping {
    /** One of this many detours has a garbage collection. */
    private static final int COLLECTING = 4;

    private final Map<String, Depot> inMemory = new HashMap<>();
    private boolean usesStore;

    /** Called by reflection. */
    public Carrier() {}

    @Override
    public void useStore() {
        usesStore = true;
    }

    private Depot depot(String name) {
        return usesStore ? Checkpoints.get(Depot.class, name) : inMemory.computeIfAbsent(name, Depot::new);
    }

    @Override
    public void call(Call call, String depot, String other, int parcel, int value, boolean fails) {
        Depot from = depot(depot);
        switch (call) {
            case SCAN_ATOMICALLY -> scan(from, parcel, fails);
            case MOVE, MOVE_AND_SCAN -> move(from, depot(other), parcel, call == Call.MOVE_AND_SCAN, fails);
            case MOVE_AND_CHANGE -> moveAndChange(from, depot(other), parcel, value, fails);
            case HAND_OVER -> depot(other).in(parcel, from.out(parcel));
            case CHANGE_AND_HAND_OVER -> depot(other).in(parcel, changed(from.out(parcel), value));
            case INSPECT -> from.in(parcel, changed(from.out(parcel), value));
            case DETOUR, DETOUR_AND_CHANGE -> {
                Parcel moved = from.out(parcel);
                save(from, true);
                from = null; // A release records that the parcel has left, so the depot may be collected.
                if (usesStore && value % COLLECTING == 0) {
                    System.gc();
                }
                if (call == Call.DETOUR) {
                    depot(other).in(parcel, changed(moved, value));
                } else {
                    storeChanged(depot(other), parcel, moved, value);
                }
            }
            case RETURN -> {
                Depot to = depot(other);
                to.in(parcel, from.out(parcel));
                to.change(List.of(Call.STAMP, Call.SCAN, Call.NOTE).get(value % 3), parcel, value, false);
                from.in(parcel, to.out(parcel));
            }
            case CLOSE -> {
                depot(other).inAll(from.contents());
                remove(depot);
            }
            case SALVAGE -> {
                remove(depot);
                depot(other).inAll(from.contents());
            }
            case RELEASE, CHECKPOINT -> save(from, call == Call.RELEASE);
            default -> from.change(call, parcel, value, fails);
        }
        // If a depot is collected without a release, nothing tells a parcel in transit from one whose change is lost.
        Reference.reachabilityFence(from);
    }

    @Override
    public void declareAll(Batch batch, String depot, String other, int value, boolean fails) {
        Depot owner = depot(depot);
        Depot caller = depot(other);
        List<Declaration> all =
                owner.contents().values().stream().map(Parcel::declaration).toList();
        switch (batch) {
            case JOURNALED -> caller.declare(all, value, fails);
            case ATOMIC -> declare(caller, all, value, fails);
            case ATOMIC_EACH -> all.forEach(each -> declare(caller, List.of(each), value, fails));
        }
        Reference.reachabilityFence(owner);
    }

    @Atomic(lockTimeout = 600)
    @SuppressWarnings("UnusedVariable") // The call locks its argument.
    private static void declare(Depot locked, List<Declaration> all, int value, boolean fails) {
        for (Declaration each : all) {
            each.declare(value);
        }
        if (fails) {
            throw new Refused("as drawn");
        }
    }

    private void remove(String depot) {
        inMemory.remove(depot);
        if (usesStore) {
            Checkpoints.remove(Depot.class, depot);
        }
    }

    private void save(Depot depot, boolean releases) {
        if (usesStore && releases) {
            Checkpoints.release(depot);
        } else if (usesStore) {
            Checkpoints.checkpoint(depot);
        }
    }

    @Atomic(lockTimeout = 600)
    private static void move(Depot from, Depot to, int parcel, boolean scans, boolean fails) {
        if (scans) {
            from.change(Call.SCAN, parcel, 0, false);
        }
        to.in(parcel, from.out(parcel));
        to.change(scans ? Call.SCAN : Call.RESCAN, parcel, 0, fails);
    }

    @Atomic(lockTimeout = 600)
    private static void moveAndChange(Depot from, Depot to, int parcel, int value, boolean fails) {
        to.in(parcel, changed(from.out(parcel), value));
        if (fails) {
            throw new Refused("as drawn");
        }
    }

    @Atomic(lockTimeout = 600)
    private static void storeChanged(Depot to, int id, Parcel parcel, int value) {
        to.in(id, changed(parcel, value));
    }

    private static Parcel changed(Parcel parcel, int value) {
        if (value % 2 == 0) {
            parcel.repack();
        }
        switch (value / 2 % 5) {
            case 0 -> parcel.scan("road");
            case 1 -> parcel.measure(value);
            case 2 -> parcel.stamp(value);
            case 3 -> parcel.note(value);
            default -> parcel.declare(value);
        }
        return parcel;
    }

    @Atomic(lockTimeout = 600)
    private static void scan(Depot depot, int parcel, boolean fails) {
        depot.change(Call.SCAN, parcel, 0, false);
        depot.change(Call.MEASURE, parcel, 1, fails);
    }

    @Override
    public void fill(String depot, int first, int count) {
        depot(depot).fill(first, count);
    }

    @Override
    public String describe(String depot) {
        return depot(depot).describe();
    }

    @Override
    public int label(String depot, int parcel) {
        return depot(depot).printed(parcel);
    }
}
