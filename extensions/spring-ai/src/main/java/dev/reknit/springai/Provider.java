package dev.reknit.springai;

import dev.reknit.Verdict;
import dev.reknit.runtime.classify.HttpFailures;
import java.lang.reflect.Field;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.util.ReflectionUtils;

/** The knowledge about one provider's client. This class serves any client that uses Spring's HTTP clients. */
class Provider {

    static final Provider OTHER = new Provider();

    /** A member without credit is of no use until somebody pays, so the pool avoids it, and no retry waits for it. */
    static final Verdict NO_CREDIT = Verdict.NOT_EXECUTED.after(Duration.ofHours(1));

    private static final int MAX_CAUSES = 10;
    private static final int CONFLICT = 409;
    private static final Pattern CODE = Pattern.compile("[a-z_]{1,64}");
    private static final Pattern MILLISECONDS = Pattern.compile("\\d{1,12}(\\.\\d+)?");

    /** A failure, without any text that could quote a request. */
    record Failure(int status, String code, Verdict verdict) {}

    /** Returns the provider of a model, if it is known. The clients are optional, so their classes are named here. */
    static Optional<Provider> of(ChatModel model) {
        return switch (model.getClass().getName()) {
            case "org.springframework.ai.openai.OpenAiChatModel" -> Optional.of(OpenAiProvider.create());
            case "org.springframework.ai.anthropic.AnthropicChatModel" -> Optional.of(AnthropicProvider.create());
            default -> Optional.empty();
        };
    }

    /** Returns a model with the same settings and connections, which sends one request for each call. */
    ChatModel withoutRetries(ChatModel model) {
        return model;
    }

    /** Returns whether each complete stream has an element with a finish reason or the usage. */
    boolean marksEndOfStream() {
        return false;
    }

    /** Returns whether an element at the begin of a stream has no content. */
    boolean isPreamble(ChatResponse element) {
        return false;
    }

    /** Reads a response from one exception; returns null if it has none. */
    @Nullable
    Failure readResponse(Throwable failure) {
        HttpFailures http = new HttpFailures();
        String status = http.status(failure);
        Verdict verdict = status == null ? null : http.classify(failure);
        return status == null || verdict == null
                ? null
                : new Failure(
                        Integer.parseInt(status.replace("HTTP ", "")),
                        failure.getClass().getName(),
                        verdict);
    }

    /** Classifies an exception by the first response among its causes, or else by its root cause. */
    final Failure read(Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        for (Throwable each : causes) {
            Failure response = readResponse(each);
            if (response != null) {
                return response;
            }
        }
        Throwable root = causes.getLast();
        boolean isUnsent = root instanceof ConnectException
                || root instanceof UnknownHostException
                || root instanceof NoRouteToHostException;
        return new Failure(0, root.getClass().getName(), isUnsent ? Verdict.NOT_EXECUTED : Verdict.TRANSIENT);
    }

    /** Classifies a status, with the delay of {@code retry-after-ms} or {@code Retry-After}. */
    static Verdict ofStatus(int status, Function<String, List<String>> headers) {
        String seconds = headers.apply("retry-after").stream().findFirst().orElse(null);
        Verdict verdict = status == CONFLICT ? Verdict.CONFLICT : HttpFailures.ofStatus(status, seconds);
        return headers.apply("retry-after-ms").stream()
                .filter(each ->
                        !verdict.isAnswer() && MILLISECONDS.matcher(each).matches())
                .map(each -> verdict.after(Duration.ofMillis(Math.round(Double.parseDouble(each)))))
                .findFirst()
                .orElse(verdict);
    }

    /** Returns a provider's code, unless it is free text. */
    static String code(Optional<String> given, Throwable failure) {
        return given.filter(CODE.asMatchPredicate()).orElse(failure.getClass().getName());
    }

    /** Reads the only field of a type, which Spring AI does not expose. */
    static <T> T part(Object owner, Class<T> type) {
        Field field = ReflectionUtils.findField(owner.getClass(), null, type);
        if (field == null) {
            throw new IllegalArgumentException("This release of Spring AI has no " + type.getSimpleName() + " in "
                    + owner.getClass().getName() + "; use the release that the manual of Reknit names");
        }
        ReflectionUtils.makeAccessible(field);
        return type.cast(Objects.requireNonNull(ReflectionUtils.getField(field, owner)));
    }
}
