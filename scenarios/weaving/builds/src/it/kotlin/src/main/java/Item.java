public class Item {
    private int count;

    public int add() {
        return count += 1;
    }
}
