package com.acme.everyday;

import com.acme.everyday.Warehouse.Item;

/** The operations on the warehouse. */
final class WarehouseUses extends Uses<Warehouse> {
    WarehouseUses() {
        super("Warehouse house = new Warehouse();", Warehouse::new);
        journaled("house.store(%s, %b, new Item(%t));", (house, a, b) -> house.store(word(a), b, new Item(word(b))));
        journaled("house.regroup();", (house, a, b) -> house.regroup());
        journaled("house.own(%a, %t);", (house, a, b) -> house.own(a, word(b)));
        journaled("house.send();", (house, a, b) -> house.send());
        journaled("house.weigh(house.queue().get(%a), %b);", ifAny((house, a, b) -> house.weigh(item(house, a), b)));
        journaled(
                "house.store(%t, 1, house.queue().get(%a));",
                ifAny((house, a, b) -> {
                    house.store(word(b), 1, item(house, a));
                }));
        other("house.clear(each -> each.weight > %b);", (house, a, b) -> house.clear(each -> each.weight > b));
        other("var read = house.copy().size() + house.counts().size();", (house, a, b) -> {
            int unused = house.copy().size() + house.counts().size();
        });
        other(
                "house.queue().get(%a).move(%t);",
                ifAny((house, a, b) -> item(house, a).move(word(b))));
        other("house.queue().get(%a).weight = %b;", ifAny((house, a, b) -> item(house, a).weight = b));
        other("house.queue().remove(0);", ifAny((house, a, b) -> house.queue().remove(0)));
        other(
                "house.counts().put(new Item(%s), %b);",
                (house, a, b) -> house.counts().put(new Item(word(a)), b));
        other(
                "house.copy().get(%a).weight++;",
                ifAny((house, a, b) -> {
                    house.copy().get(a % house.queue().size()).weight++;
                }));
    }

    private static Item item(Warehouse house, int number) {
        return house.queue().get(number % house.queue().size());
    }

    private static Action<Warehouse> ifAny(Action<Warehouse> action) {
        return (house, a, b) -> {
            if (!house.queue().isEmpty()) {
                action.on(house, a, b);
            }
        };
    }
}
