import com.acme.*;

/** Runs the case that the first argument names. */
public class Main {
    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "Sync" -> new Sync().main();
            case "Visits" -> new Visits().main();
            case "Fetch" -> new Fetch().main(new String[] {args[1]});
            case "calls" -> System.out.println(new Calls().run(args[1]));
            case "rollback" -> System.out.println(new Rollbacks().run(args[1]));
            default -> {
                System.out.println(Stores.run(args[1]));
                if (args[0].equals("halt")) {
                    Runtime.getRuntime().halt(0); // No final checkpoint makes up for a gap in the journal.
                }
            }
        }
    }
}
