import dev.reknit.*;
import java.util.concurrent.Callable;

@Checkpointed                   // the object is recovered after a crash
class Account {
    private long cents;
    @Journaled                  // durable when it returns, rolled back if it throws
    long deposit(long amount) { return cents += amount; }
    @Retry @CircuitBreaker      // backs off, and stops calling a server that is down
    static String rate(Callable<String> server) throws Exception { return server.call(); }
}
