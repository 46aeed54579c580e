package it;

/** Each run goes on counting where the one before ended. */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) {
        int attempts = new Flaky().attempts();
        int counted = new Counter().next();
        System.out.println(Main.class.getModule() + ": " + attempts + " attempts, counted to " + counted);
    }
}
