package dev.reknit.programs;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A random program.
 *
 * @param objects its objects
 * @param legs its runs, in order
 */
record Plan(List<Integer> objects, List<Leg> legs) {
    private static final int NUMBERS = 6;
    private static final String COMMUTING = ".meet(";

    static Plan of(long seed, Program program) {
        Random random = new Random(seed);
        TreeSet<Integer> objects = new TreeSet<>();
        int count = 1 + random.nextInt(3);
        while (objects.size() < count) {
            objects.add(random.nextInt(program.objects()));
        }
        List.copyOf(objects).forEach(each -> objects.addAll(program.needs(each)));
        return of(random, program, List.copyOf(objects));
    }

    static Plan of(Random random, Program program, List<Integer> all) {
        List<Leg> legs = new ArrayList<>();
        for (int i = 2 + random.nextInt(4); i > 0; i--) {
            List<Step> steps = steps(random, program, all);
            Leg.End end = random.nextInt(3) == 0 ? Leg.End.CLEANLY : Leg.End.KILLED;
            int crashAt = random.nextInt(3) == 0 ? 1 + random.nextInt(40) : 0;
            int again = random.nextInt(5) == 0 ? 1 + random.nextInt(40) : 0;
            legs.add(new Leg(steps, end, random.nextInt(1000), crashAt, again));
        }
        return new Plan(all, legs);
    }

    private static List<Step> steps(Random random, Program program, List<Integer> objects) {
        List<Step> steps = new ArrayList<>();
        int count = 1 + random.nextInt(12);
        while (steps.size() < count) {
            int one = objects.get(random.nextInt(objects.size()));
            int group = steps.size() + 1;
            int shared = random.nextInt(4) == 0 ? commuting(program, one) : -1;
            if (shared >= 0) {
                for (int i = 2 + random.nextInt(6); i > 0; i--) {
                    steps.add(new Step(0, one, shared, random.nextInt(NUMBERS), 0).on(group, i % 3));
                }
            } else if (objects.size() > 1 && random.nextInt(8) == 0) {
                for (int thread = 1; thread <= objects.size(); thread++) {
                    for (int i = random.nextInt(4); i >= 0; i--) {
                        steps.add(step(random, program, objects.get(thread - 1)).on(group, thread));
                    }
                }
            } else {
                steps.add(step(random, program, one));
            }
        }
        return steps;
    }

    /**
     * Returns a commutative operation that several threads may apply to an object concurrently, or -1 if there is none.
     */
    private static int commuting(Program program, int object) {
        List<Program.Use> uses = program.uses(object);
        return IntStream.range(0, uses.size())
                .filter(each -> uses.get(each).text().contains(COMMUTING))
                .findFirst()
                .orElse(-1);
    }

    private static Step step(Random random, Program program, int object) {
        int chance = random.nextInt(20);
        int uses = program.uses(object).size();
        int use = chance == 0
                ? Step.REQUEST
                : chance <= 2
                        ? Step.CHECKPOINT
                        : chance == 3 && program.isRenewable(object) ? Step.RELEASE : random.nextInt(uses);
        return new Step(0, object, use, random.nextInt(NUMBERS), random.nextInt(NUMBERS));
    }

    /** Returns this program with only the matching operations. */
    Plan with(Program program, Predicate<Program.Use> which) {
        Predicate<Step> stays =
                step -> step.use() < 0 || which.test(program.uses(step.object()).get(step.use()));
        return new Plan(
                objects,
                legs.stream()
                        .map(leg -> leg.with(leg.steps().stream().filter(stays).toList()))
                        .toList());
    }

    String text(Program program) {
        StringBuilder text = new StringBuilder();
        for (Leg leg : legs) {
            text.append("// A run\n");
            objects.forEach(each -> text.append(program.made(each)).append('\n'));
            leg.steps().forEach(each -> text.append(Texts.of(program, each)).append('\n'));
            text.append("// It ends: ").append(leg.end());
            if (leg.crashAt() > 0) {
                text.append(", or the machine goes down in operation ").append(leg.crashAt());
            }
            text.append(", seed ").append(leg.seed());
            if (leg.again() > 0) {
                text.append("; and again in operation ").append(leg.again()).append(" of the next start");
            }
            text.append('\n');
        }
        return text.toString();
    }
}
