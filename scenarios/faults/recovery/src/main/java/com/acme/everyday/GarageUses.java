package com.acme.everyday;

import com.acme.everyday.Garage.Car;
import com.acme.everyday.Garage.Trip;
import java.util.List;

/** The operations on the garage. */
final class GarageUses extends Uses<Garage> {
    GarageUses() {
        super("Garage garage = new Garage();", Garage::new);
        journaled("garage.buy(1);", (garage, a, b) -> garage.buy(1));
        journaled("garage.buy(40);", (garage, a, b) -> garage.buy(40));
        journaled("garage.take(new Car());", (garage, a, b) -> garage.take(new Car()));
        journaled("garage.drive(garage.car(%a), 6);", ifAny((garage, a, b) -> garage.drive(garage.car(a), 6)));
        journaled("garage.drive(garage.car(%a), 11);", ifAny((garage, a, b) -> garage.drive(garage.car(a), 11)));
        journaled(
                "garage.driveAll(List.of(new Trip(garage.car(%a), 4), new Trip(garage.car(%b), 7)));",
                ifAny((garage, a, b) ->
                        garage.driveAll(List.of(new Trip(garage.car(a), 4), new Trip(garage.car(b), 7)))));
        journaled(
                "garage.note(garage.car(%a).notes, %t);",
                ifAny((garage, a, b) -> garage.note(garage.car(a).notes, word(b))));
        journaled(
                "Car car = garage.car(%a); garage.together(() -> Garage.go(car, 6));",
                ifAny((garage, a, b) -> {
                    Car car = garage.car(a);
                    garage.together(() -> Garage.go(car, 6));
                }));
        other("garage.lend(%a, 6);", ifAny((garage, a, b) -> garage.lend(a, 6)));
        other("garage.tow(garage.car(%a), 6);", ifAny((garage, a, b) -> garage.tow(garage.car(a), 6)));
        other("garage.car(%a).miles = %b;", ifAny((garage, a, b) -> garage.car(a).miles = b));
    }

    private static Action<Garage> ifAny(Action<Garage> action) {
        return unless(Garage::isEmpty, action);
    }
}
