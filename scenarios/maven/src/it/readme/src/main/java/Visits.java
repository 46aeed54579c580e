import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import java.io.IOException;

@Checkpointed // the next process recovers the object
public class Visits {
    private static int calls;
    private int count;

    @Journaled // durable when it returns
    int next() {
        return ++count;
    }

    @Retry(maxRetries = 2, delay = 100) // up to two more attempts
    static String greeting() throws IOException {
        if (++calls < 3) {
            throw new IOException("connection refused");
        }
        return "Hello";
    }

    public static void main(String[] args) throws IOException {
        System.out.println(greeting() + ", visit " + new Visits().next());
    }
}
