import static dev.reknit.runtime.Guard.policy;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.Guard;
import java.nio.file.Files;
import java.nio.file.Path;

public class Quotes {
    private static final Guard READ = Guard.of(
            "read",
            policy(Retry.class).with(Retry::maxRetries, 2),
            policy(Timeout.class).with(Timeout::value, 500));

    public static void main(String[] args) throws Exception {
        System.out.println(READ.call(() -> Files.readString(Path.of(args[0]))));
    }
}
