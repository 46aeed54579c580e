package dev.reknit.platforms;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import dev.reknit.runtime.durable.Checkpoints;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;

/** Appends each input line to a durable object and prints the result. The line "delete" deletes the object. */
public final class Notes {
    private interface Text {
        String append(String more);
    }

    @Checkpointed
    static class Local implements Text {
        private String text = "";

        @Journaled
        @Override
        public String append(String more) {
            text += more;
            return text;
        }
    }

    @Replicated
    @Checkpointed
    static class Clustered implements Text {
        private String text = "";

        @Journaled
        @Override
        public String append(String more) {
            text += more;
            return text;
        }
    }

    private Notes() {}

    public static void main(String[] arguments) {
        Text text = arguments.length == 0 ? new Local() : new Clustered();
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextLine()) {
            String line = input.nextLine();
            if (line.equals("delete")) {
                Checkpoints.delete(text.getClass());
                System.out.println("deleted");
            } else {
                System.out.println(text.append(line));
            }
        }
        System.exit(0);
    }
}
