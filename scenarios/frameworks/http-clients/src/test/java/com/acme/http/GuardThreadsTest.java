package com.acme.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.spring.ReknitHttp;
import java.io.File;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Without Reactor Netty, Spring's default connector starts threads that nothing would end. */
@Tag("integration")
@Timeout(120)
class GuardThreadsTest {
    @Test
    void guardOfAWebClient_startsNoClientOfItsOwn() throws Exception {
        String path = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> !each.contains("reactor-netty") && !each.contains("jetty"))
                .collect(Collectors.joining(File.pathSeparator));
        Process child = ChildJvm.java()
                .classPath(path)
                .main(Program.class)
                .redirectErrorStream(true)
                .start();

        assertThat(new String(child.getInputStream().readAllBytes(), UTF_8))
                .contains("thread main")
                .doesNotContainIgnoringCase("thread httpclient");
    }

    static final class Program {
        public static void main(String[] arguments) {
            ReknitHttp.guard(WebClient.builder())
                    .clientConnector((method, url, writer) -> Mono.empty())
                    .build();
            Thread.getAllStackTraces().keySet().forEach(each -> System.out.println("thread " + each.getName()));
        }
    }
}
