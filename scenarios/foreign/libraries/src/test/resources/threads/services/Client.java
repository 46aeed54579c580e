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

    /** Has neither a lock nor a volatile field, as a queue for one producer. */
    public static class Sequence {
        private static final java.lang.invoke.VarHandle LONGS =
                java.lang.invoke.MethodHandles.arrayElementVarHandle(long[].class);
        private final long[] next = new long[1];

        public void publish() {
            LONGS.setRelease(next, 0, next[0] + 1);
        }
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

    /** Is not thread-safe, but all its objects share a table. One method needs an optional dependency. */
    public static class Document implements java.io.Serializable {
        private static final Names SHARED = new Names();
        private final List<Node> nodes = new ArrayList<>();
        private transient Names names = SHARED;

        static class Names {
            java.util.Map<String, String> all = new java.util.concurrent.ConcurrentHashMap<>();
        }

        public static class Node {
            private Document parent;

            public void fill() {
                parent.nodes.add(new Node());
                parent = null;
            }
        }

        public Node add(String name) {
            Node node = new Node();
            node.parent = this;
            names.all.put(name, name);
            nodes.add(node);
            return node;
        }

        public void search(Absent query) {}

        public int size() {
            return nodes.size();
        }
    }

    /** The test deletes the file of this class. */
    public static class Absent {}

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
