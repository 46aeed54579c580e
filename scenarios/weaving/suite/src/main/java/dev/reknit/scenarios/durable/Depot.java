package dev.reknit.scenarios.durable;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A durable depot whose parcels can move to other depots. */
@Checkpointed
public class Depot {
    @Key
    private final String name;

    private final Map<Integer, Parcel> parcels = new TreeMap<>();

    /** Has a field, a tracked collection and an array. */
    public static final class Parcel {
        private List<String> scans = new ArrayList<>();
        private int[] sizes = new int[1];
        private int weight;

        public void weigh() {
            weight++;
        }

        public void scan(String place) {
            scans.add(place);
        }

        @Override
        public String toString() {
            return weight + " " + scans + " " + Arrays.toString(sizes);
        }
    }

    public Depot(String name) {
        this.name = name;
    }

    @Atomic
    public static void move(Depot from, Depot to, int id) {
        to.in(id, from.out(id));
    }

    @Atomic
    public static void scanAtomically(Depot depot, int id) {
        depot.scan(id);
    }

    @Journaled
    public void in(int id, Parcel parcel) {
        parcels.put(id, parcel);
    }

    @Journaled
    public Parcel out(int id) {
        return Objects.requireNonNull(parcels.remove(id));
    }

    @Journaled
    public void scan(int id) {
        parcel(id).scan(name);
    }

    @Journaled
    public void weigh(int id) {
        parcel(id).weigh();
    }

    @Journaled
    public void measure(int id) {
        parcel(id).sizes[0]++;
    }

    @Journaled
    public void duplicate(int id, int copyId) {
        Parcel copy = new Parcel();
        Copier.ALL_FIELDS.accept(parcel(id), copy);
        copy.scans = new ArrayList<>(copy.scans);
        copy.sizes = copy.sizes.clone();
        parcels.put(copyId, copy);
    }

    @Journaled
    public void overwrite(int id, Parcel draft) {
        Copier.ALL_FIELDS.accept(draft, parcel(id));
    }

    public Parcel parcel(int id) {
        return Objects.requireNonNull(parcels.get(id));
    }
}
