package com.acme;

import chess.model.Piece;
import dev.reknit.AfterRecovery;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** The cases begin in release 2, since they fail at their first commit. */
class Transients {
    static void run() {
        Steps.print("friends", () -> new Club().grow());
        Steps.print("constructor", () -> new Lobby().enter());
        if (Steps.release > 1) {
            Steps.print("saved", () -> new Table().place());
            Steps.print("rebuilt", () -> new Index().add());
            Steps.print("dispensable", () -> new Turn().pass());
        }
    }
}

@Checkpointed
class Table {
    private final List<Piece> pieces = new ArrayList<>();

    @Journaled
    String place() {
        pieces.add(new Piece("white"));
        return pieces.toString();
    }
}

@Checkpointed
class Index {
    private final List<Word> words = new ArrayList<>();

    @Journaled
    String add() {
        words.add(new Word("tea"));
        return words.stream().map(each -> each.length).toList().toString();
    }
}

class Word {
    private final String text;
    transient int length;

    Word(String text) {
        this.text = text;
        measure();
    }

    @AfterRecovery // 3
    private void measure() {
        length = text.length();
    }
}

@Checkpointed
class Turn {
    private int turns;

    @Ephemeral // 3
    private transient String player;

    @Journaled
    int pass() {
        player = "white";
        return ++turns;
    }
}

/** Its transient fields are set again, by its constructor and by an initializer. */
@Checkpointed
class Lobby {
    private final transient String name = "lobby " + Steps.release;
    private final List<Door> doors = new ArrayList<>();
    private final Door main = new Door(this);

    @Journaled
    String enter() {
        doors.add(main);
        doors.add(new Door(null));
        return main.lobby.name + " " + doors.size();
    }
}

class Door {
    final transient Lobby lobby;
    private final transient ReentrantLock lock = new ReentrantLock();
    private int opened;

    @Ephemeral
    private transient String label;

    Door(Lobby lobby) {
        this.lobby = lobby;
        label = "door to " + (lobby != null);
    }
}

/** Its members have no equals method, look alike, and hold each other in hash sets. */
@Checkpointed
class Club {
    private final Set<Member> members = new HashSet<>();

    @Journaled
    int grow() {
        for (int i = 0; i < 40; i++) {
            members.add(new Member());
        }
        for (Member each : members) {
            members.stream().filter(other -> other != each).forEach(each.friends::add);
        }
        return members.size();
    }
}

class Member {
    final Set<Member> friends = new HashSet<>();
}
