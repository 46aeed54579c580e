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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorial: writes its files, runs its commands, and compares their output with the page. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class DurableTutorialTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(java|console)[^\\n]*\\n(.*?)^```$");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String PAGE_PORT = "8080";

    @TempDir
    Path folder;

    private Path woven;
    private Process server;
    private String port;

    @AfterEach
    void stopServer() throws InterruptedException {
        if (server != null) {
            server.destroyForcibly().waitFor();
        }
    }

    @Test
    void everyCommand_printsWhatThePageShows() throws Exception {
        int commands = 0;
        for (Matcher block = BLOCK.matcher(Page.of("durable-service.md").text()); block.find(); ) {
            String text = block.group(2);
            if (block.group(1).equals("java")) {
                Files.writeString(folder.resolve(text.replaceFirst("(?s).*?class (\\w+).*", "$1.java")), text);
                continue;
            }
            for (String step : text.substring(2).split("(?m)^\\$ ")) {
                String[] parts = step.split("\n", 2);
                String printed = run(List.of(parts[0].split(" "))).replace("\r", "");
                assertThat(printed).as(parts[0]).matches(Pattern.quote(parts[1]).replace("…", "\\E.*\\Q"));
                commands++;
            }
        }
        assertThat(commands).isGreaterThan(15);
    }

    private String run(List<String> words) throws Exception {
        return switch (words.get(0)) {
            case "mvn" -> build();
            case "java" ->
                startServer(words.stream().filter(each -> each.startsWith("-D")).toList());
            case "curl" -> request(words.contains("POST") ? "POST" : "GET", words.get(words.size() - 1));
            case "kill" -> kill(words.contains("-9"));
            case "reknit" -> reknit(words.subList(1, words.size()));
            case "rm" -> {
                Files.move(folder.resolve(words.get(2)), folder.resolve("removed"));
                yield "";
            }
            default -> throw new AssertionError("unknown command: " + words);
        };
    }

    private String build() throws IOException {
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
        return "";
    }

    private String startServer(List<String> options) throws IOException {
        server = java(options, "Server", List.of("0"));
        String line = server.inputReader().readLine();
        assertThat(line).as(errors()).isNotNull();
        port = line.substring(line.lastIndexOf(' ') + 1);
        return line.replace(port, PAGE_PORT) + "\n";
    }

    private String request(String method, String address) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address.replace(PAGE_PORT, port)))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String kill(boolean forcibly) throws InterruptedException {
        if (forcibly) {
            server.destroyForcibly();
        } else {
            server.destroy();
        }
        server.waitFor();
        return "";
    }

    private String reknit(List<String> arguments) throws Exception {
        Process command = java(List.of(), Reknit.class.getName(), arguments);
        String printed = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(command.waitFor()).as(printed + errors()).isZero();
        return printed;
    }

    private Process java(List<String> options, String main, List<String> arguments) throws IOException {
        ProcessBuilder builder = ChildJvm.java()
                .options(options)
                .classPath(woven + File.pathSeparator + CLASS_PATH)
                .main(main, arguments);
        builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
        return builder.directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve("stderr").toFile()))
                .start();
    }

    private String errors() throws IOException {
        return new String(Files.readAllBytes(folder.resolve("stderr")), StandardCharsets.UTF_8);
    }
}
