package dev.reknit.samples.distributed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command line: starts three members, and kills or pauses their leader. */
@Command(
        name = "distributed-file-store",
        mixinStandardHelpOptions = true,
        description =
                "Kills and pauses the leader of three processes while files are put and read, and verifies that none is missing.")
public final class DistributedFileStore implements Callable<Integer> {
    private static final int FILES_A_STEP = 20;

    /** Windows has no signal that pauses a process. */
    private static final boolean CAN_PAUSE = !System.getProperty("os.name").startsWith("Windows");

    @Spec
    private CommandSpec spec;

    @Option(names = "--rounds", description = "How often the leader is killed or paused; default: ${DEFAULT-VALUE}.")
    private int rounds = 6;

    @Option(
            names = "--folder",
            description = "Where a new folder for the members is made; default: that for temporary files.")
    private Path folder = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--serve", description = "Only start the members, and wait for Ctrl-C.")
    private boolean serve;

    @Option(names = "--json", description = "The result as one JSON object.")
    private boolean json;

    /** Runs the command and exits with its status. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new DistributedFileStore()).execute(arguments));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (rounds < 1 || rounds > 1_000) {
            throw new ParameterException(spec.commandLine(), "--rounds is " + rounds + "; allowed: 1 to 1000");
        }
        try (Members members = new Members(Files.createTempDirectory(Files.createDirectories(folder), "members"))) {
            Runtime.getRuntime().addShutdownHook(new Thread(members::killAll));
            members.start(Members.NAMES);
            Members.NAMES.forEach(each -> say("member " + each + ": " + members.address(each) + ", process "
                    + members.process(each).pid()));
            if (serve) {
                Thread.currentThread().join();
            }
            return torture(members, new Clients(members));
        } catch (IOException failure) {
            say("It cannot go on: " + failure);
            return 3;
        }
    }

    private int torture(Members members, Clients clients) throws IOException, InterruptedException {
        clients.start();
        try {
            for (int round = 1; round <= rounds; round++) {
                clients.await(FILES_A_STEP);
                harmLeader(round % 2 == 1 || !CAN_PAUSE, members, clients);
            }
            members.killAll();
        } finally {
            clients.stop();
        }
        say("all three killed; they start again, and each file is read through each");
        members.start(Members.NAMES);
        Set<Integer> missing = clients.missing();
        spec.commandLine()
                .getOut()
                .println(
                        json
                                ? "{\"rounds\":" + rounds + ",\"acknowledged\":" + clients.acknowledged()
                                        + ",\"missing\":" + missing + "}"
                                : clients.acknowledged() + " files acknowledged, "
                                        + (missing.isEmpty() ? "none missing." : "missing: " + missing));
        return missing.isEmpty() ? 0 : 1;
    }

    private void harmLeader(boolean kills, Members members, Clients clients) throws IOException, InterruptedException {
        String leader = members.leader();
        if (kills) {
            members.kill(leader);
            clients.await(FILES_A_STEP);
            members.start(List.of(leader));
        } else {
            members.signal(leader, "STOP");
            clients.await(FILES_A_STEP);
            members.signal(leader, "CONT");
        }
        say("leader " + leader + (kills ? " killed" : " paused") + ", the others went on, it is back: "
                + clients.acknowledged() + " files so far");
    }

    private void say(String line) {
        spec.commandLine().getErr().println(line);
    }
}
