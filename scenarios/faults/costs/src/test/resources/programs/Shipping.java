package com.acme;

import dev.reknit.*;
import java.time.LocalDate;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** A domain model in the style of JPA: entities with id classes, setters, and associations in both directions. */
public class Shipping {
    private final Map<TrackingId, Cargo> cargos = new HashMap<>();
    private final List<Port> ports = new ArrayList<>();

    static class TrackingId {
        private String id;

        protected TrackingId() {}

        TrackingId(String id) { this.id = id; }

        @Override
        public boolean equals(Object other) { return other instanceof TrackingId that && id.equals(that.id); }

        @Override
        public int hashCode() { return id.hashCode(); }
    }

    static class Port {
        private Set<Cargo> cargos = new HashSet<>();

        Set<Cargo> getCargos() { return cargos; }
    }

    static class Handling {
        private Cargo cargo;
        private LocalDate day;

        Handling(Cargo cargo, LocalDate day) {
            this.cargo = cargo;
            this.day = day;
        }
    }

    static class Cargo {
        private TrackingId id;
        private Port port;
        private Handling lastHandling;
        private long version;

        void setId(TrackingId id) { this.id = id; }

        void moveTo(Port next, LocalDate day) {
            if (port != null) port.getCargos().remove(this);
            port = next;
            next.getCargos().add(this);
            lastHandling = new Handling(this, day);
            version++;
        }

        @Override
        public boolean equals(Object other) { return other instanceof Cargo that && id.equals(that.id); }

        @Override
        public int hashCode() { return id.hashCode(); }
    }

    @Checkpointed
    void book(int count) {
        while (ports.size() < 7) ports.add(new Port());
        for (int i = 0; i < count; i++) {
            Cargo cargo = new Cargo();
            cargo.setId(new TrackingId("C" + i));
            cargo.moveTo(ports.get(i % 3), LocalDate.EPOCH);
            cargos.put(cargo.id, cargo);
        }
    }

    @Checkpointed
    void unload(String id, int port, boolean isCleared) {
        cargos.get(new TrackingId(id)).moveTo(ports.get(port), LocalDate.EPOCH.plusDays(port));
        if (!isCleared) throw new Declined();
    }

    public static IntConsumer workload(int size) {
        Shipping shipping = new Shipping();
        shipping.book(size);
        return step -> Declined.tolerate(() -> shipping.unload("C" + step % size, step % 7, step % 20 != 0));
    }
}
