package com.acme;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.ArrayList;
import java.util.List;

class Moves {
    static void run() {
        Team home = new Team("home");
        Team away = new Team("away");
        Steps.print("transfer", () -> {
            home.sign();
            transfer(home, away);
            transfer(away, home);
            transfer(home, away);
            away.extend();
            return home.players + " " + away.players;
        });
        Steps.print("shared", () -> {
            home.sign();
            try {
                share(home, away);
                return "accepted";
            } finally {
                transfer(home, away);
            }
        });
    }

    @Atomic
    static void transfer(Team from, Team to) {
        Player it = from.players.remove(from.players.size() - 1);
        it.contract = new Contract(it.contract == null ? 5 : it.contract.years + 1);
        to.players.add(it);
    }

    @Atomic
    static void share(Team one, Team other) {
        Contract both = new Contract(1);
        one.players.get(0).contract = both;
        other.players.get(0).contract = both;
    }
}

@Checkpointed
class Team {
    @Key
    private final String name;

    final List<Player> players = new ArrayList<>();

    Team(String name) {
        this.name = name;
    }

    @Journaled
    void sign() {
        players.add(new Player());
    }

    @Journaled
    void extend() {
        players.forEach(each -> each.contract.years += 10);
    }
}

class Player {
    Contract contract;

    @Override
    public String toString() {
        return String.valueOf(contract.years);
    }
}

class Contract {
    int years;
    final List<String> clauses = new ArrayList<>();

    Contract(int years) {
        this.years = years;
    }
}
