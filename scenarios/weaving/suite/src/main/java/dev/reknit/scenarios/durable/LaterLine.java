package dev.reknit.scenarios.durable;

/** A subclass of a type that orders contain. No field is declared with this type. */
public class LaterLine extends Line {
    private final Side side;

    private LaterLine(String item, int count, Side side) {
        super(item, count);
        this.side = side;
    }

    /** Creates a line. If callers used the constructor, the verifier would load both classes before the orders. */
    public static Line of(String item, int count, Side side) {
        return new LaterLine(item, count, side);
    }

    @Override
    public String toString() {
        return super.toString() + side;
    }
}
