package com.acme;

import java.util.ArrayList;
import java.util.List;

/** A repository of one entity with a lazy getter. This package is not woven. */
public interface PetOwners {
    Owner find();

    void save(Owner owner);

    void visit(Owner owner);

    /** Reading its pets writes a field. */
    final class Owner {
        public String city = "Bonn";
        public int visits;
        private List<String> pets;

        public List<String> pets() {
            if (pets == null) {
                pets = new ArrayList<>();
            }
            return pets;
        }

        @Override
        public String toString() {
            return city + " " + visits + " " + pets();
        }
    }
}
