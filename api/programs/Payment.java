import dev.reknit.CircuitBreaker;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import java.util.concurrent.CompletableFuture;

/** An example for {@code .ci/compare-releases}: other calls open the breaker between a charge and its receipt. */
@CircuitBreaker(name = "bank", requestVolumeThreshold = 2, delay = 8_000)
public class Payment {
    private int charges;

    public static void main(String[] arguments) {
        Payment payment = new Payment();
        try {
            System.out.println(payment.pay());
        } catch (RuntimeException e) {
            System.out.println(e.getClass().getSimpleName());
        }
        System.out.println("charges: " + payment.charges);
    }

    @Retry(delay = 10_000)
    @Idempotent(false)
    public String pay() {
        if (++charges == 1) {
            for (int i = 0; i < 2; i++) {
                CompletableFuture.runAsync(this::fail).exceptionally(e -> null).join();
            }
        }
        return receipt();
    }

    public String receipt() {
        return "paid";
    }

    public void fail() {
        throw new IllegalStateException("down");
    }
}
