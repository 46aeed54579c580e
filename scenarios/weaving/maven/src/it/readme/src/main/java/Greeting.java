import dev.reknit.Retry;
import java.io.IOException;

public class Greeting {
    private static int calls;

    @Retry(maxRetries = 2, delay = 100)
    static String greeting() throws IOException {
        if (++calls < 3) {
            throw new IOException("connection refused");
        }
        return "Hello";
    }

    public static void main(String[] args) throws IOException {
        System.out.println(greeting());
    }
}
