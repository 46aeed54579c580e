package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.ReknitPlugin;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;

/** Does what a page tells its reader to do: writes its files, runs its commands, and compares their output with it. */
final class Terminal implements AutoCloseable {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(java|console|diff|properties)[^\\n]*\\n(.*?)^```$");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final Path folder;
    private final Deque<Process> servers = new ArrayDeque<>();

    /** The real port for each port of the page. */
    private final Map<String, String> ports = new HashMap<>();

    private final Map<String, String> variables = new HashMap<>();
    private String properties = "";
    private Path woven;

    Terminal(Path folder) {
        this.folder = folder;
    }

    /** Follows the text of a page, and returns the number of its commands. */
    int follow(String page) throws Exception {
        int commands = 0;
        for (Matcher block = BLOCK.matcher(page); block.find(); ) {
            String text = block.group(2);
            switch (block.group(1)) {
                case "java" -> write(text);
                case "diff" -> patch(text.lines().map(each -> each.substring(1)).toList());
                case "properties" -> configure(text);
                default -> commands += runAll(text);
            }
        }
        return commands;
    }

    private void write(String source) throws IOException {
        Files.writeString(folder.resolve(source.replaceFirst("(?s).*?class (\\w+).*", "$1.java")), source);
    }

    /** Sets the {@code reknit.properties} of the next build. */
    void configure(String text) {
        properties = text;
    }

    private void patch(List<String> removedAndAdded) throws IOException {
        Path file = folder.resolve("Server.java");
        assertThat(file).content().contains(removedAndAdded.get(0));
        Files.writeString(file, Files.readString(file).replace(removedAndAdded.get(0), removedAndAdded.get(1)));
    }

    private int runAll(String session) throws Exception {
        String[] steps = session.substring(2).split("(?m)^\\$ ");
        for (String step : steps) {
            String[] parts = step.split("\n", 2);
            List<String> words = Stream.of(parts[0].split(" "))
                    .map(each -> variables.getOrDefault(each, each))
                    .toList();
            assertThat(run(words).replace("\r", ""))
                    .as(parts[0])
                    .matches(Pattern.quote(parts[1]).replace("…", "\\E.*\\Q"));
        }
        return steps.length;
    }

    private String run(List<String> words) throws Exception {
        return switch (words.get(0)) {
            case "mvn" -> build();
            case "java" -> startServer(words.get(words.indexOf("Server") + 1));
            case "curl" -> request(words.contains("POST") ? "POST" : "GET", words.get(words.size() - 1));
            case "kill" -> kill(words.contains("-9"), words.contains("$(jobs") ? servers.size() : 1);
            case "reknit" -> output(Reknit.class.getName(), words.subList(1, words.size()));
            case "export" -> {
                String[] assignment = words.get(1).split("=", 2);
                variables.put("\"$" + assignment[0] + "\"", assignment[1].replace("'", ""));
                yield "";
            }
            default -> throw new AssertionError("unknown command: " + words);
        };
    }

    String build() throws IOException {
        Path classes = Files.createTempDirectory(folder, "classes");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", classes.toString()));
        try (var sources = Files.newDirectoryStream(folder, "*.java")) {
            sources.forEach(each -> arguments.add(each.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        woven = Files.createTempDirectory(folder, "woven");
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(getClass().getClassLoader()))
                .apply(classes.toFile(), woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
        Files.writeString(woven.resolve("reknit.properties"), properties);
        return "";
    }

    private String startServer(String pagePort) throws IOException {
        servers.push(java("Server", List.of("0")));
        String line = servers.element().inputReader().readLine();
        assertThat(line).as(errors()).isNotNull();
        String port = line.substring(line.lastIndexOf(' ') + 1);
        ports.put(pagePort, port);
        return line.replace(port, pagePort) + "\n";
    }

    private String request(String method, String address) throws Exception {
        String pagePort = address.substring(address.indexOf(':') + 1, address.indexOf('/'));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + address.replace(pagePort, ports.get(pagePort))))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String kill(boolean forcibly, int count) {
        for (int i = 0; i < count; i++) {
            Process server = servers.pop();
            if (forcibly) {
                server.destroyForcibly();
            } else {
                server.destroy();
            }
            server.onExit().join();
        }
        return "";
    }

    @Override
    public void close() {
        kill(true, servers.size());
    }

    /** Runs a program that must succeed, and returns its output. */
    String output(String main, List<String> arguments) throws Exception {
        Process command = java(main, arguments);
        String printed = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(command.waitFor()).as(printed + errors()).isZero();
        return printed;
    }

    private Process java(String main, List<String> arguments) throws IOException {
        ProcessBuilder builder = ChildJvm.java()
                .classPath(woven + File.pathSeparator + CLASS_PATH)
                .main(main, arguments);
        builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
        return builder.directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("stderr").toFile()))
                .start();
    }

    String errors() throws IOException {
        return new String(Files.readAllBytes(folder.resolve("stderr")), StandardCharsets.UTF_8);
    }
}
