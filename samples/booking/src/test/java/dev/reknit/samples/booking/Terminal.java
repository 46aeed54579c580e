package dev.reknit.samples.booking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.ReknitPlugin;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.springframework.util.FileSystemUtils;

/**
 * Follows the tutorial on a copy of the sample: applies its changes, runs its commands, and compares their output with
 * the page. Free ports replace those of the page, and the compiler and the weaver replace Maven.
 */
final class Terminal implements AutoCloseable {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(console|diff)\\n(.*?)^```$");
    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\\S)+");

    private final Path folder;
    private final Path sources;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, String> variables = new HashMap<>();

    // The keys are the ports of the page.
    private final Map<String, FakeProvider> providers = new HashMap<>();
    private final Map<String, Instance> instances = new HashMap<>();

    private Path classes;
    private Instance latest;

    Terminal(Path folder) throws IOException {
        this.folder = folder;
        sources = folder.resolve("sources");
        FileSystemUtils.copyRecursively(Path.of("src/main/java/dev/reknit/samples/booking"), sources);
    }

    /** Follows the text of the page, and returns the number of its commands. */
    int follow(String page) throws Exception {
        int commands = 0;
        for (Matcher block = BLOCK.matcher(page); block.find(); ) {
            if (block.group(1).equals("diff")) {
                patch(sources.resolve("Seat.java"), block.group(2));
                continue;
            }
            for (String step : block.group(2).substring(2).split("(?m)^\\$ ")) {
                String[] commandAndOutput = step.split("\n", 2);
                assertThat(run(words(commandAndOutput[0])))
                        .as(commandAndOutput[0])
                        .matches(Pattern.quote(commandAndOutput[1]).replace("…", "\\E.*\\Q"));
                commands++;
            }
        }
        return commands;
    }

    private static void patch(Path file, String diff) throws IOException {
        for (String hunk : diff.split("@@\n")) {
            String before = side(hunk, "+");
            assertThat(file).content().containsOnlyOnce(before);
            Files.writeString(file, Files.readString(file).replace(before, side(hunk, "-")));
        }
    }

    private static String side(String hunk, String omitted) {
        return hunk.lines()
                .filter(each -> !each.startsWith(omitted))
                .map(each -> each.substring(1))
                .collect(Collectors.joining("\n"));
    }

    private List<String> words(String command) {
        return WORD.matcher(command)
                .results()
                .map(each -> each.group().replace("'", ""))
                .map(each -> each.equals("\"$DB\"") ? variables.get("DB") : each)
                .toList();
    }

    private String run(List<String> words) throws Exception {
        int pipe = words.indexOf("|");
        if (pipe >= 0) {
            return grep(words.get(words.size() - 1), run(words.subList(0, pipe)));
        }
        switch (words.get(0)) {
            case "curl" -> {
                return request(words);
            }
            case "grep" -> {
                return grep(words.get(1), latest.log());
            }
            case "reknit" -> {
                return commandLine(words.subList(1, words.size()));
            }
            case "java" -> {
                providers.put(words.get(2), new FakeProvider(0));
                return "provider at http://127.0.0.1:" + words.get(2) + "\n";
            }
            case "mvn" -> build();
            case "start" -> start(words.get(1));
            case "kill" -> kill(String.join(" ", words));
            case "rm" -> FileSystemUtils.deleteRecursively(folder.resolve(words.get(2)));
            case "export" ->
                variables.put(words.get(1).split("=", 2)[0], words.get(1).split("=", 2)[1]);
            default -> throw new AssertionError("unknown command: " + words);
        }
        return "";
    }

    private static String grep(String pattern, String text) {
        return text.lines()
                .filter(Pattern.compile(pattern).asPredicate())
                .map(each -> each + "\n")
                .collect(Collectors.joining());
    }

    private void build() throws IOException {
        Path compiled = Files.createTempDirectory(folder, "compiled");
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-parameters", "-cp", Instance.libraries(), "-d", compiled.toString()));
        try (var files = Files.newDirectoryStream(sources)) {
            files.forEach(each -> arguments.add(each.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        classes = Files.createTempDirectory(folder, "woven");
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(getClass().getClassLoader()))
                .apply(compiled.toFile(), classes.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
        FileSystemUtils.copyRecursively(Path.of("src/main/resources"), classes);
    }

    private void start(String port) throws IOException {
        String urls = providers.get("9001").url() + "," + providers.get("9002").url();
        // On a busy machine, the short timeouts would cause failovers that the page does not show.
        List<String> arguments = List.of(
                "--booking.providers=" + urls,
                "--spring.http.clients.connect-timeout=5m",
                "--spring.http.clients.read-timeout=5m");
        latest = new Instance(classes, folder, variables, arguments);
        instances.put(port, latest);
        latest.awaitStart();
    }

    private void kill(String command) {
        switch (command) {
            // The provider keeps its port, which another process could otherwise take.
            case "kill %1" -> providers.get("9001").setDown(true);
            case "kill -9 $!; wait $!" -> latest.kill();
            case "kill $!; wait $!" -> latest.stop();
            case "kill $(jobs -p); wait" -> close();
            default -> throw new AssertionError("unknown command: " + command);
        }
    }

    private String request(List<String> words) throws Exception {
        URI address = URI.create("http://" + words.get(words.size() - 1));
        String port = String.valueOf(address.getPort());
        String server = providers.containsKey(port)
                ? providers.get(port).url()
                : instances.get(port).url();
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server + address.getPath()));
        if (words.contains("-d")) {
            request.header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(words.get(words.indexOf("-d") + 1)));
        }
        HttpResponse<String> response;
        do {
            response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } while (response.body().startsWith("no answer yet"));
        return response.body();
    }

    /** Runs {@code reknit} without the classes and the logging of the sample. */
    private String commandLine(List<String> words) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> !Path.of(each).equals(Instance.BUILT) && !each.contains("logback"))
                .collect(Collectors.joining(File.pathSeparator));
        String jar = classes + File.pathSeparator + Instance.libraries();
        List<String> arguments = words.stream()
                .map(each -> each.equals("target/booking-1.jar") ? jar : each)
                .toList();
        Process command = ChildJvm.java()
                .classPath(classPath)
                .main(mainClassOfCommandLine(), arguments)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String printed = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .replaceAll("(?m)^SLF4J.*\n", "");
        assertThat(command.waitFor()).as(printed).isEqualTo(printed.startsWith("FAIL") ? 1 : 0);
        return printed;
    }

    /** The command line has no API, so its jar names the class to start. */
    private static String mainClassOfCommandLine() throws IOException {
        for (URL each : Collections.list(Terminal.class.getClassLoader().getResources(JarFile.MANIFEST_NAME))) {
            try (InputStream manifest = each.openStream()) {
                Attributes jar = new Manifest(manifest).getMainAttributes();
                if ("Reknit command line".equals(jar.getValue(Attributes.Name.IMPLEMENTATION_TITLE))) {
                    return jar.getValue(Attributes.Name.MAIN_CLASS);
                }
            }
        }
        throw new AssertionError("the command line is not packaged; run mvn verify instead of mvn test");
    }

    @Override
    public void close() {
        instances.values().forEach(Instance::kill);
        providers.values().forEach(FakeProvider::close);
        providers.clear();
    }
}
