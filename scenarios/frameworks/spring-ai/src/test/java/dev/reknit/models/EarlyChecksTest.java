package dev.reknit.models;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.springai.ResilientChatModel;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.ai.chat.model.ChatModel;

/** The checks that a model meets before its first call: those of the build, and those of a framework's keys. */
@Tag("integration")
class EarlyChecksTest extends Providers {

    static final class Beans {
        private Beans() {}

        static ChatModel model(ChatModel member) {
            return ResilientChatModel.builder("chat")
                    .member("only", member)
                    .idempotent(true)
                    .build();
        }
    }

    @Test
    void keyOfAModel_isAcceptedBeforeTheModelExists() throws IOException {
        first = _ -> new Reply.Failure(500, "api_error", "");
        Setting key = new Setting(Beans.class.getName() + "/chat/Retry/maxRetries", "0", "application.yml");

        Environment.current().configuration().supply(List.of(key), getClass().getClassLoader(), each -> each);

        ChatModel model = Beans.model(firstModel(Protocol.OPENAI));
        assertThatThrownBy(() -> model.call("question")).isInstanceOf(AllInstancesFailedException.class);
        assertThat(requestsOfFirst).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"model.call(each)", "chat.prompt(each).call().content()"})
    void callOnAnotherThreadOfAWorkflow_isRejected_unlessAMapMakesIt(String call) throws IOException {
        assertThat(problems("texts.parallelStream().map(each -> " + call + ").toList()"))
                .singleElement()
                .asString()
                .contains("may call a language model on another thread", "use Workflows.map");
        assertThat(problems("dev.reknit.workflow.Workflows.map(texts, 2, each -> " + call + ")"))
                .isEmpty();
    }

    private List<Problem> problems(String expression) throws IOException {
        Path source = Files.writeString(folder.resolve("Summaries.java"), """
                class Summaries {
                    org.springframework.ai.chat.model.ChatModel model;
                    org.springframework.ai.chat.client.ChatClient chat;
                    @dev.reknit.Workflow java.util.List<String> all(java.util.List<String> texts) { return EXPRESSION; }
                }
                """.replace("EXPRESSION", expression));
        String path = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", path, source.toString()))
                .isZero();
        var files = new TreeMap<>(Map.of("Summaries.class", Files.readAllBytes(folder.resolve("Summaries.class"))));
        List<Path> libraries = Stream.of(path.split(File.pathSeparator, -1))
                .filter(each -> !each.isEmpty())
                .map(Path::of)
                .toList();
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        return ProjectWeaver.weave(files, new ProjectInputs(folder, folder, libraries, List.of(), true, options))
                .report()
                .classes()
                .stream()
                .flatMap(each -> each.problems().stream())
                .toList();
    }
}
