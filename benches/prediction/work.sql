-- Statements wait in work(), as for a disk. A slow database is a larger factor.
CREATE TABLE knob (factor float);
INSERT INTO knob VALUES (1);
CREATE FUNCTION work(ms float) RETURNS int LANGUAGE sql VOLATILE AS
    $$ SELECT 1 FROM knob, pg_sleep(ms * factor / 1000) $$;
-- A random time with this mean: Erlang with three phases.
CREATE FUNCTION about(ms float) RETURNS float LANGUAGE sql VOLATILE AS
    $$ SELECT -ms / 3 * ln((1 - random()) * (1 - random()) * (1 - random())) $$;
