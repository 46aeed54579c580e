package dev.reknit.samples.banktransfer;

import dev.reknit.samples.postgres.PostgresServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs the bank in a child process, kills it (SIGKILL) after some transfers, and checks the total after each restart.
 * If there is a ledger, its database is also killed and restarted during each round.
 */
final class Torture {
    private static final int THREADS = 8;
    private static final int MAX_TRANSFERS = 1_000;
    private static final int MAX_WITH_LEDGER = 100;

    private final Path folder;
    private final @Nullable PostgresServer ledger;
    private final PrintStream out;
    private final SplittableRandom random = new SplittableRandom();
    private long acknowledged;

    /**
     * Creates a crash test.
     *
     * @param folder where the bank keeps its accounts
     * @param ledger null for a bank without one
     */
    Torture(Path folder, @Nullable PostgresServer ledger, PrintStream out) {
        this.ledger = ledger;
        this.folder = folder;
        this.out = out;
    }

    /** Returns whether the total was correct after every restart, and no acknowledged transfer was lost. */
    boolean run(int rounds) throws IOException, InterruptedException {
        for (int round = 1; round <= rounds + 1; round++) {
            Process process = start();
            try (BufferedReader from = process.inputReader()) {
                if (!isRight(from.readLine())) {
                    return false;
                }
                int most = round > rounds ? 0 : 1 + random.nextInt(ledger == null ? MAX_TRANSFERS : MAX_WITH_LEDGER);
                for (int i = 0; i < most; i++) {
                    if (ledger != null && i == most / 2) {
                        ledger.kill();
                        ledger.start();
                    }
                    String line = from.readLine();
                    if (line == null) {
                        out.println("WRONG: the process has exited unexpectedly");
                        return false;
                    }
                    acknowledged = Math.max(acknowledged, Long.parseLong(line));
                }
            } finally {
                process.destroyForcibly();
                int _ = process.waitFor();
            }
        }
        out.println(acknowledged + " transfers acknowledged, none missing, and the sum is right.");
        return true;
    }

    private boolean isRight(@Nullable String line) {
        String[] found = line != null && line.startsWith(Tellers.BEGIN)
                ? line.substring(Tellers.BEGIN.length()).split(" ")
                : new String[] {"-1", "-1", "-1"};
        long sum = Long.parseLong(found[0]);
        long transfers = Long.parseLong(found[1]);
        out.println(line);
        if (!found[2].equals("0") || sum != Bank.SUM || transfers < acknowledged) {
            out.println("WRONG: the sum has to be " + Bank.SUM + ", there were " + acknowledged
                    + " transfers, and the ledger has to have the same");
            return false;
        }
        return true;
    }

    private Process start() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // Pass on Reknit's agent, if this process was started with it.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(each -> each.startsWith("-javaagent:"))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add("-Dreknit.store.default.folder=" + folder);
        command.addAll(List.of(BankTransferSample.class.getName(), "work", "" + THREADS));
        if (ledger != null) {
            command.add(ledger.url());
        }
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
