package dev.reknit.cluster.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Replicated;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.function.IntBinaryOperator;

/** Charges an argument that defines its own serialized form. */
@Replicated
@Checkpointed
public class FormTill {
    @Key
    private final String name;

    private int total;

    FormTill(String name) {
        this.name = name;
    }

    @Journaled
    int charge(NewItem item) {
        return total += item.due();
    }

    /** Charges a price and a quantity, and returns the total. */
    public static final class Client implements IntBinaryOperator {
        private final FormTill till;

        public Client(String name) {
            till = new FormTill(name);
        }

        @Override
        public int applyAsInt(int cents, int quantity) {
            return till.charge(new NewItem(cents, quantity));
        }
    }

    /** The argument in the first release. */
    static final class OldItem implements Serializable {
        private static final long serialVersionUID = 1;

        private final int cents;

        OldItem(int cents, int unusedQuantity) {
            this.cents = cents;
        }

        int due() {
            return cents;
        }

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
        }
    }

    /** The argument in the second release. */
    static final class NewItem implements Serializable {
        private static final long serialVersionUID = 1;

        private final int cents;
        private final int quantity;

        NewItem(int cents, int quantity) {
            this.cents = cents;
            this.quantity = quantity;
        }

        int due() {
            return cents * quantity;
        }

        private void writeObject(ObjectOutputStream out) throws IOException {
            out.defaultWriteObject();
        }
    }
}
