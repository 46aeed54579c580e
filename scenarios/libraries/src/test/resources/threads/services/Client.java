package org.library;

import java.util.ArrayList;
import java.util.List;

/** Only its class file shows that it is written for several threads. */
public class Client {
    private final List<String> requests = new ArrayList<>();

    public void send() {
        synchronized (requests) {
            requests.add("request");
        }
    }

    public int count() {
        return requests.size();
    }

    /** Has no lock of its own. */
    public static class Facade {
        private final Client client = new Client();

        public void send() {
            client.send();
        }

        public int count() {
            return client.count();
        }
    }

    /** Is not thread-safe, and its library also finds it by a reference of its own. */
    public static class Tally {
        public static Tally current;
        private int count;

        public static void addToCurrent() {
            current.count++;
        }

        public int count() {
            return count;
        }
    }
}
