package shop;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;

@Checkpointed
public class Shop {
    private final Item item = new Item();

    @Journaled
    int add() {
        return item.add();
    }

    public static void main(String[] arguments) {
        System.out.println("count " + new Shop().add());
    }
}
