package dev.reknit.spring;

import java.io.IOException;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import reactor.core.publisher.Mono;

/** Answers rejections that the application does not handle with 429 or 503, and a {@code Retry-After} header. */
@AutoConfiguration
@ConditionalOnProperty(name = "reknit.web.rejections", matchIfMissing = true)
public class ReknitWebAutoConfiguration {
    /** Has the lowest precedence, so the application's exception handlers come first. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HandlerExceptionResolver.class)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Servlet {
        @Bean
        HandlerExceptionResolver reknitRejectionResolver() {
            return (request, response, handler, failure) -> {
                Rejection rejection = Rejection.of(failure);
                if (rejection == null || response.isCommitted()) {
                    return null;
                }
                response.setHeader(HttpHeaders.RETRY_AFTER, rejection.retryAfter());
                try {
                    response.sendError(rejection.getStatusCode().value());
                } catch (IOException disconnected) {
                    return null;
                }
                return new ModelAndView();
            };
        }
    }

    /**
     * Runs after the application's handlers of order -2 and lower, and before Spring Boot's handler, which renders the
     * error.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class Reactive {
        @Bean
        @Order(-2)
        WebExceptionHandler reknitRejectionHandler() {
            return (exchange, failure) -> {
                Rejection rejection = Rejection.of(failure);
                if (rejection == null || exchange.getResponse().isCommitted()) {
                    return Mono.error(failure);
                }
                exchange.getResponse().getHeaders().set(HttpHeaders.RETRY_AFTER, rejection.retryAfter());
                return Mono.error(rejection);
            };
        }
    }
}
