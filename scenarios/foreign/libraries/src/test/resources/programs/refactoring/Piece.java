package chess.model;

public class Piece {
    private final transient String owner; // 1 2
    private final String owner; // 3

    public Piece(String owner) {
        this.owner = owner;
    }

    @Override
    public String toString() {
        return owner;
    }
}
