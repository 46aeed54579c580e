package dev.reknit.programs;

import dev.reknit.programs.Told.Outcome;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * A run of the program in a separate process. Its arguments are the objects, the steps, the ending and the program.
 * It prints the recovered state, and the start and end of each step.
 */
final class Child implements Player.Listener {
    private final PrintStream output;

    private Child(PrintStream output) {
        this.output = output;
    }

    public static void main(String[] arguments) throws Exception {
        PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        List<Integer> objects =
                Arrays.stream(arguments[0].split(",")).map(Integer::valueOf).toList();
        Program program = (Program)
                Class.forName("com.acme." + arguments[3]).getConstructor().newInstance();
        objects.forEach(program::object);
        objects.forEach(each -> output.println("found " + each + " " + Twin.state(program, objects, each)));
        output.println("ready");
        List<Step> steps = arguments[1].isEmpty()
                ? List.of()
                : Arrays.stream(arguments[1].split(";")).map(Step::parse).toList();
        new Player(program, new Child(output)).play(steps);
        objects.forEach(each -> output.println("left " + each + " " + Twin.state(program, objects, each)));
        output.println("over");
        if (arguments[2].equals(Leg.End.KILLED.name())) {
            int unused = System.in.read(); // Until it is killed.
        }
    }

    @Override
    public void begun(Step step) {
        output.println("begun " + step);
    }

    @Override
    public void ended(Step step, Outcome outcome) {
        output.println("ended " + step + " " + outcome);
    }

    @Override
    public boolean isExpected(Throwable thrown) {
        output.println("broken " + thrown);
        return true;
    }

    @Override
    public boolean isOver() {
        return false;
    }
}
