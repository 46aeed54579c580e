package com.acme;

import java.nio.file.*;
import java.util.*;

/** Takes the number of calls, the seed, whether this is the unwoven twin, and the names of the programs. */
public class Twins {
    @SuppressWarnings("unchecked")
    public static void main(String[] args) throws Exception {
        List<String> lines = new ArrayList<>();
        for (int i = 3; i < args.length; i++) {
            lines.addAll((List<String>) Class.forName("com.acme." + args[i] + "Facade")
                    .getMethod("run", int.class, int.class, boolean.class)
                    .invoke(null, Integer.parseInt(args[0]), Integer.parseInt(args[1]), Boolean.parseBoolean(args[2])));
        }
        Files.write(Path.of("result"), lines);
    }
}
