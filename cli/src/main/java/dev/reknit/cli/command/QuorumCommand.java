package dev.reknit.cli.command;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.location.LocationArguments;
import dev.reknit.cli.text.Table;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.quorum.Quorum;
import dev.reknit.runtime.quorum.QuorumException;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code reknit quorum ACTION MEMBERS}. */
@Command(
        name = "quorum",
        mixinStandardHelpOptions = true,
        description = {
            "Creates a quorum of folders and databases, shows it, or changes its members while it is used.",
            "status exits with 1 if a member is unavailable. If a change is interrupted, run it again."
        })
public final class QuorumCommand implements Callable<Integer> {
    enum Action {
        CREATE(),
        STATUS(),
        ADMIT("NEW"),
        REMOVE("OLD"),
        REPLACE("OLD", "NEW");

        private final List<String> stores;

        Action(String... stores) {
            this.stores = List.of(stores);
        }
    }

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "ACTION", description = "create, status, admit, remove or replace.")
    private Action action = Action.STATUS;

    @Parameters(
            index = "1",
            paramLabel = "MEMBERS",
            converter = LocationArguments.Members.class,
            description = "A comma-separated list of folders and database URLs.")
    private String members = "";

    @Parameters(
            index = "2..*",
            paramLabel = "STORE",
            converter = LocationArguments.Address.class,
            description = "The member to admit or remove; for replace, the old and the new member.")
    private List<String> stores = new ArrayList<>();

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() {
        if (stores.size() != action.stores.size()) {
            String form =
                    action.name().toLowerCase(Locale.ROOT) + " MEMBER,MEMBER,… " + String.join(" ", action.stores);
            throw new ParameterException(spec.commandLine(), "Expected: reknit quorum " + form.strip());
        }
        List<String> addresses = List.of(members.split(",", -1));
        try (Quorum quorum = action == Action.CREATE ? Quorum.create(addresses) : Quorum.open(addresses)) {
            if (!stores.isEmpty()) {
                quorum.changeMembers(given("NEW"), given("OLD"));
            }
            Quorum.Status status = quorum.status();
            List<Quorum.Holder> holders = status.works() ? quorum.holders() : List.of();
            PrintWriter out = spec.commandLine().getOut();
            if (json) {
                out.println(Json.of(asMap(status, holders)));
            } else {
                print(status, holders, out);
            }
            boolean isWell = !status.changing() && status.members().stream().allMatch(each -> each.trouble() == null);
            return isWell || action != Action.STATUS ? 0 : ExitCode.FOUND;
        } catch (QuorumException | IllegalArgumentException e) {
            throw new CannotException(String.valueOf(e.getMessage()));
        }
    }

    private List<String> given(String label) {
        return action.stores.contains(label) ? List.of(stores.get(action.stores.indexOf(label))) : List.of();
    }

    private static void print(Quorum.Status status, List<Quorum.Holder> holders, PrintWriter out) {
        Table table = new Table("MEMBER", "COUNTS");
        status.members()
                .forEach(each -> table.add(
                        Texts.plain(each.place()),
                        each.trouble() == null ? "yes" : "no: " + Texts.plain(each.trouble())));
        table.print(out);
        holders.forEach(each -> out.println(
                Texts.plain(each.lease() + " is held with token " + each.token() + " by " + each.holder())));
        if (!status.works()) {
            out.println("There is no majority, so nothing is decided.");
        }
        if (status.changing()) {
            out.println("A change of members is not finished. Run it again.");
        }
    }

    private static Map<String, Object> asMap(Quorum.Status status, List<Quorum.Holder> holders) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("works", status.works());
        map.put("changing", status.changing());
        map.put(
                "members",
                status.members().stream()
                        .map(each -> Map.of(
                                "place",
                                each.place(),
                                "counts",
                                each.trouble() == null,
                                "trouble",
                                Objects.toString(each.trouble(), "")))
                        .toList());
        map.put(
                "holders",
                holders.stream()
                        .map(each -> Map.of("name", each.lease(), "token", each.token(), "holder", each.holder()))
                        .toList());
        return map;
    }
}
