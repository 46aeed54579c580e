package dev.reknit.cli;

import dev.reknit.cli.command.CopyCommand;
import dev.reknit.cli.command.RepairCommand;
import dev.reknit.cli.exit.ExitCode;
import dev.reknit.cli.exit.FailureText;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.view.Json;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports on stderr why a command was rejected or has failed: as text, or with {@code --json} as a JSON object. */
final class Refusals implements IExecutionExceptionHandler, IParameterExceptionHandler {
    private static final String JSON = "--json";
    private static final String VERBOSE = "--verbose";

    /** The present names of commands and options, by their parent command and former name. */
    private static final Map<String, String> RENAMED =
            Map.of("reknit doubts", "in-doubt", "in-doubt --keep", "--commit", "in-doubt --drop", "--rollback");

    @Override
    public int handleExecutionException(Exception failure, CommandLine command, ParseResult parsed) {
        boolean writes = command.getCommand() instanceof RepairCommand || command.getCommand() instanceof CopyCommand;
        report(FailureText.of(failure, writes), failure, parsed.originalArgs(), command.getErr());
        return ExitCode.CANNOT;
    }

    static void report(String text, Throwable failure, List<String> arguments, PrintWriter err) {
        err.println(arguments.contains(JSON) ? asJson(text, ExitCode.CANNOT) : "reknit: " + text);
        if (arguments.contains(VERBOSE)) {
            failure.printStackTrace(err);
        }
        err.flush();
    }

    @Override
    public int handleParseException(ParameterException refused, String[] arguments) {
        CommandLine command = refused.getCommandLine();
        PrintWriter err = command.getErr();
        boolean isCommand = command.getParent() != null;
        String text = reason(refused);
        for (String each : arguments) {
            text = text.replace(each, Redaction.of(each));
        }
        if (Arrays.asList(arguments).contains(JSON)) {
            err.println(asJson(text, ExitCode.USAGE));
            return ExitCode.USAGE;
        }
        err.println("reknit: " + text);
        if (isCommand) {
            UnmatchedArgumentException.printSuggestions(refused, err);
            err.print("Usage: " + command.getHelp().synopsis(0));
        }
        err.println("More: " + command.getCommandSpec().qualifiedName() + " --help");
        return ExitCode.USAGE;
    }

    private static String reason(ParameterException refused) {
        if (!(refused instanceof UnmatchedArgumentException unmatched)) {
            return String.valueOf(refused.getMessage());
        }
        CommandLine command = refused.getCommandLine();
        for (String each : unmatched.getUnmatched()) {
            String word = each.replaceFirst("=.*", "");
            String present = RENAMED.get(command.getCommandName() + " " + word);
            if (present != null) {
                return word + " was renamed; write " + present + ".";
            }
        }
        return command.getParent() != null
                ? String.valueOf(refused.getMessage())
                : "There is no command " + unmatched.getUnmatched().get(0) + ". There are: "
                        + String.join(", ", command.getSubcommands().keySet()) + ".";
    }

    private static String asJson(String text, int code) {
        Map<String, Object> error = new LinkedHashMap<>();
        error.put("error", text);
        error.put("code", code);
        return Json.of(error);
    }
}
