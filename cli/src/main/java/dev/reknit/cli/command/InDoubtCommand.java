package dev.reknit.cli.command;

import dev.reknit.Durability;
import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.journal.records.TransactionRecord.Kind;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.view.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code reknit in-doubt FOLDER}. */
@Command(
        name = "in-doubt",
        mixinStandardHelpOptions = true,
        description = {
            "Lists in-doubt transactions: atomic calls that are prepared in this store, and decided by a"
                    + " database or another store.",
            "The application resolves them at its next start, so usually there is nothing to do.",
            "Use --commit or --rollback only if the deciding side is permanently lost. Reknit cannot check"
                    + " that both sides then agree."
        })
public final class InDoubtCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StoreArguments arguments = new StoreArguments();

    @ArgGroup
    private @Nullable Answer answer;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    /** The operator's decision for one transaction. */
    private static final class Answer {
        @Option(
                names = "--commit",
                paramLabel = "ID",
                description = "Commits the transaction. The store must not be in use.")
        private @Nullable UUID kept;

        @Option(
                names = "--rollback",
                paramLabel = "ID",
                description = "Rolls back the transaction. The store must not be in use.")
        private @Nullable UUID dropped;
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (answer != null) {
            end(answer, out);
        }
        List<TransactionRecord> doubts;
        try (StoreView view = arguments.view()) {
            doubts = inDoubt(view);
        }
        if (json) {
            out.println(Json.of(
                    Map.of("doubts", doubts.stream().map(InDoubtCommand::asMap).toList())));
        } else if (doubts.isEmpty()) {
            out.println("Nothing is in doubt there.");
        } else {
            Table table = new Table("ID", "WHEN", "METHOD", ">OBJECTS", "DECIDED BY");
            doubts.forEach(each -> table.add(
                    each.id().toString(),
                    Instant.ofEpochMilli(each.millis()).toString(),
                    Texts.plain(each.method()),
                    "" + each.parts().size(),
                    Texts.plain(each.stores().get(0))));
            table.print(out);
        }
        return doubts.isEmpty() ? 0 : ExitCode.FOUND;
    }

    private static List<TransactionRecord> inDoubt(Store store) {
        LogIndex index = new LogIndex();
        store.read(store.first(), index);
        return index.transactions().inDoubt();
    }

    private void end(Answer known, PrintWriter out) throws IOException {
        UUID id = known.kept != null ? known.kept : known.dropped;
        FolderStoreSettings settings = new FolderStoreSettings(LogSettings.DEFAULTS, arguments.keys(), false);
        try (Folder folder = arguments.place().open();
                FolderStore store = FolderStore.open(folder, settings)) {
            TransactionRecord doubt = inDoubt(store).stream()
                    .filter(each -> each.id().equals(id))
                    .findFirst()
                    .orElseThrow(() -> new CannotException("Nothing with the id " + id + " is in doubt there."));
            TransactionRecord end = doubt.as(known.kept != null ? Kind.FINISHED : Kind.DROPPED);
            long _ = store.append(RecordType.TRANSACTION, end::write, Durability.SYNC);
            if (!json) {
                out.println(Texts.plain(doubt.method()) + (known.kept != null ? " is committed." : " is rolled back."));
            }
        }
    }

    private static Map<String, Object> asMap(TransactionRecord doubt) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("id", doubt.id().toString());
        map.put("time", Instant.ofEpochMilli(doubt.millis()).toString());
        map.put("method", doubt.method());
        map.put("objects", doubt.parts().size());
        map.put("decides", doubt.stores().get(0));
        return map;
    }
}
