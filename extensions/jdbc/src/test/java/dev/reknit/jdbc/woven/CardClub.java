package dev.reknit.jdbc.woven;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.Club;
import java.util.ArrayList;
import java.util.List;

/** Has cards with transient fields, whose holders and contents have none. */
@Checkpointed
public class CardClub implements Club {
    @Key
    private final String key;

    private List<Member> members = new ArrayList<>();

    static final class Score {
        int points;
    }

    static final class Card {
        final Score score = new Score();
        transient String token;
        transient Integer points;
    }

    static final class Person implements Member {
        Card card;

        @Override
        public String token() {
            return card.token;
        }

        @Override
        public int points() {
            if (card.points == null) {
                card.points = card.score.points;
            }
            return card.points;
        }
    }

    public CardClub(String key) {
        this.key = key;
    }

    @Override
    @Journaled
    public Member join(String token) {
        Person person = new Person();
        if (token != null) {
            person.card = new Card();
            person.card.token = token;
        }
        members.add(person);
        return person;
    }

    @Override
    @Journaled
    public boolean leave(Member member) {
        return members.remove(member);
    }

    @Override
    @Journaled
    public void reward(Member member) {
        Card card = ((Person) member).card;
        card.score.points++;
        card.points = null;
    }

    @Override
    public List<Member> members() {
        return members;
    }
}
