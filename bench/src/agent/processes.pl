# Starts PROCESSES processes with 10 open files each. LISTENERS of them answer HTTP on loopback and
# print their port. Each line on stdin starts one more listener. All end when this process ends.
#
# Usage: perl processes.pl PROCESSES LISTENERS
#
# A thousand processes of Node.js would need 40 GB; these share their memory.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;

my ($processes, $listeners) = @ARGV;
$| = 1;
my @files = map { open(my $file, '<', '/dev/null') or die $!; $file } 1 .. 6;
pipe(my $ended, my $alive) or die $!;

sub start {
  my ($listens) = @_;
  my $pid = fork() // die "fork: $!";
  return if $pid;
  close $alive;
  my $waited = IO::Select->new($ended);
  if ($listens) {
    my $server = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 16) or die $!;
    print 'port ' . $server->sockport . "\n";
    $waited->add($server);
  }
  while (my ($ready) = $waited->can_read) {
    last if $ready == $ended;
    my $client = $ready->accept or next;
    while (my $line = <$client>) { last if $line eq "\r\n" }
    print $client "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok";
  }
  exit;
}

start($_ > $processes - $listeners) for 1 .. $processes;
start(1) while <STDIN>;
