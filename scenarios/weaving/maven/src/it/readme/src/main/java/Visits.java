import dev.reknit.Checkpointed;
import dev.reknit.Journaled;

@Checkpointed // the next process recovers the object
public class Visits {
    private int count;

    @Journaled // durable when it returns
    int next() {
        return ++count;
    }

    void main() {
        IO.println("visit " + next());
    }
}
