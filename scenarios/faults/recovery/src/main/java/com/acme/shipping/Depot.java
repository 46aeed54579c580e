package com.acme.shipping;

import com.acme.customs.Declaration;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.programs.Shipping.Call;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A depot that indexes each parcel twice: by its id, and in the order of arrival. */
@Checkpointed
class Depot {
    @Key
    private final String name;

    private final Map<Integer, Parcel> parcels = new HashMap<>();
    private final List<Parcel> shelf = new ArrayList<>();

    Depot(String name) {
        this.name = name;
    }

    @Journaled
    void fill(int first, int count) {
        for (int i = 0; i < count; i++) {
            in(-first - i, new Parcel());
        }
    }

    @Journaled
    void in(int id, Parcel parcel) {
        parcels.put(id, parcel);
        shelf.add(parcel);
    }

    @Journaled
    void inAll(Map<Integer, Parcel> more) {
        more.forEach(this::in);
    }

    @Journaled
    Parcel out(int id) {
        Parcel parcel = Objects.requireNonNull(parcels.remove(id));
        shelf.remove(parcel);
        return parcel;
    }

    @Journaled
    void change(Call call, int id, int value, boolean fails) {
        Parcel parcel = call == Call.CREATE ? new Parcel() : Objects.requireNonNull(parcels.get(id));
        switch (call) {
            case CREATE -> in(value, parcel);
            case DROP -> out(id);
            case SCAN -> parcel.scan(name);
            case RESCAN -> {
                parcel.rescan();
                shelf.add(parcel);
                shelf.remove(shelf.size() - 1);
            }
            case WEIGH -> parcel.weigh(value);
            case MEASURE -> parcel.measure(value);
            case STAMP -> parcel.stamp(value);
            case TAG -> parcel.tag(value);
            case NOTE -> parcel.note(value);
            case DECLARE -> parcel.declare(value);
            case REPACK -> parcel.repack();
            case LABEL -> parcel.print(value);
            case OVERWRITE -> {
                Parcel draft = new Parcel();
                draft.weigh(value);
                Copier.ALL_FIELDS.accept(draft, parcel);
            }
            case DUPLICATE -> {
                Parcel copy = new Parcel();
                Copier.ALL_FIELDS.accept(parcel, copy);
                copy.detach();
                in(value, copy);
            }
            default -> throw new IllegalArgumentException(call.name());
        }
        if (fails) {
            throw new Refused("as drawn");
        }
    }

    @Journaled
    void declare(List<Declaration> foreign, int value, boolean fails) {
        foreign.forEach(each -> each.declare(value));
        if (fails) {
            throw new Refused("as drawn");
        }
    }

    Map<Integer, Parcel> contents() {
        return Map.copyOf(parcels);
    }

    @Checkpointed
    int printed(int id) {
        return Objects.requireNonNull(parcels.get(id)).printed();
    }

    /** Returns the state as a string, omitting the order of the shelf, which depends on thread scheduling. */
    @Checkpointed
    String describe() {
        return new TreeMap<>(parcels) + " " + shelf.size() + " " + shelf.containsAll(parcels.values());
    }
}
