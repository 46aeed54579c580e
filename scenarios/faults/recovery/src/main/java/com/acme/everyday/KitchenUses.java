package com.acme.everyday;

import com.acme.everyday.Kitchen.Dish;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The operations on the kitchen. */
final class KitchenUses extends Uses<Kitchen> {
    @Nullable
    private Dish held;

    private String @Nullable [] recipe;

    KitchenUses() {
        super("Kitchen kitchen = new Kitchen();", Kitchen::new);
        journaled("held = kitchen.cook(%s);", (kitchen, a, b) -> held = kitchen.cook(word(a)));
        journaled("held = kitchen.draft(%s);", (kitchen, a, b) -> held = kitchen.draft(word(a)));
        journaled("held = kitchen.withdraw();", (kitchen, a, b) -> held = kitchen.withdraw());
        journaled("kitchen.offer(held);", (kitchen, a, b) -> withHeld(kitchen::offer));
        journaled(
                "recipe = kitchen.note(%s + ',' + %t);",
                (kitchen, a, b) -> recipe = kitchen.note(word(a) + ',' + word(b)));
        journaled(
                "kitchen.file(recipe = new String[] {%s, %t});",
                (kitchen, a, b) -> {
                    recipe = new String[] {word(a), word(b)};
                    kitchen.file(recipe);
                });
        journaled("kitchen.stock(%a, %t);", (kitchen, a, b) -> kitchen.stock(a, word(b)));
        other(
                "kitchen.pantry(%a).visits()[0]++;",
                (kitchen, a, b) -> kitchen.pantry(a).visits()[0]++);
        journaled("kitchen.tax(%a);", (kitchen, a, b) -> kitchen.tax(a));
        other(
                "held = kitchen.menu().peek();",
                (kitchen, a, b) -> held = kitchen.menu().peek());
        other("held.serveOn(%a);", (kitchen, a, b) -> withHeld(dish -> dish.serveOn(a % 7)));
        other(
                "held.parts().add(%s);",
                (kitchen, a, b) -> withHeld(dish -> dish.parts().add(word(a))));
        other("held.weigh(%s, %b);", (kitchen, a, b) -> withHeld(dish -> dish.weigh(word(a), b)));
        other("held.price(%b);", (kitchen, a, b) -> withHeld(dish -> dish.price(b)));
        other(
                "recipe[%a % 2] = %t;",
                (kitchen, a, b) -> {
                    if (recipe != null) {
                        recipe[a % 2] = word(b);
                    }
                });
    }

    private void withHeld(Consumer<Dish> use) {
        if (held != null) {
            use.accept(held);
        }
    }

    @Override
    void forget() {
        held = null;
        recipe = null;
    }
}
