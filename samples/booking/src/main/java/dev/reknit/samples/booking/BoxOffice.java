package dev.reknit.samples.booking;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.Workflows;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
class BoxOffice {
    private final Bookings bookings;
    private final MeterRegistry meters;

    BoxOffice(Bookings bookings, MeterRegistry meters) {
        this.bookings = bookings;
        this.meters = meters;
    }

    @PostMapping("/bookings/{id}")
    String book(
            @PathVariable String id,
            @RequestParam String seat,
            @RequestParam String card,
            @RequestParam String request) {
        String answer = Workflows.start(() -> bookings.book(id, seat))
                .ask("card", card, request, String.class, Duration.ofSeconds(30))
                .orElse("already booked");
        meters.counter("booking.answers", "answer", answer).increment();
        return answer + "\n";
    }

    @GetMapping("/seats/{number}")
    String seat(@PathVariable String number) {
        return Checkpoints.get(Seat.class, number).status() + "\n";
    }

    @ExceptionHandler
    @ResponseStatus(HttpStatus.CONFLICT)
    String refused(Bookings.Refused refusal) {
        return refusal.getMessage() + "\n";
    }

    @ExceptionHandler(WorkflowException.class)
    @ResponseStatus(HttpStatus.SERVICE_UNAVAILABLE)
    String pending() {
        return "no answer yet; repeat the request\n";
    }
}
